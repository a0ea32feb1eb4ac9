import com.alibaba.csp.sentinel.Entry;
import com.alibaba.csp.sentinel.SphU;
import com.alibaba.csp.sentinel.Tracer;
import com.alibaba.csp.sentinel.init.InitExecutor;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * An application that calls its resources in each second, and prints `RESOURCE PASSED BLOCKED FAILED`
 * for each of them. Names are URL-encoded. The input `steady A B` chooses the resources, and `once A`
 * adds some for one second. Each input takes a second of its own, and is confirmed with `done`.
 */
public class BusyShop {
  /** Sentinel misses a call that it counts just after it has logged that second. */
  private static final int INTO_SECOND_MS = 200;

  public static void main(String[] args) throws Exception {
    FlowRule rule = new FlowRule("limited");
    rule.setCount(3);
    FlowRuleManager.loadRules(List.of(rule));
    InitExecutor.doInit();
    // Sentinel writes no index for the second of its start, so no reader finds its calls.
    Thread.sleep(2000);
    var input = new BufferedReader(new InputStreamReader(System.in));
    List<String> steady = List.of();
    while (true) {
      Thread.sleep(1000 - (System.currentTimeMillis() - INTO_SECOND_MS) % 1000);
      List<String> words = input.ready() ? List.of(input.readLine().split(" ")) : List.of("");
      List<String> named = words.subList(1, words.size());
      if (words.get(0).equals("steady")) steady = named;
      else for (String resource : named) call(resource);
      for (String resource : steady) call(resource);
      if (!words.get(0).isEmpty()) System.out.println("done");
    }
  }

  /** The number of calls changes with the second, so that a lost and a repeated one rarely cancel out. */
  private static void call(String encoded) {
    String resource = URLDecoder.decode(encoded, StandardCharsets.UTF_8);
    long calls = 5 + System.currentTimeMillis() / 1000 % 13;
    int passed = 0, blocked = 0, failed = 0;
    for (int i = 0; i < calls; i++) {
      try {
        Entry entry = SphU.entry(resource);
        passed++;
        if (resource.equals("failing") && i % 3 == 0) {
          Tracer.trace(new IllegalStateException());
          failed++;
        }
        entry.exit();
      } catch (BlockException refused) {
        blocked++;
      }
    }
    System.out.println(encoded + " " + passed + " " + blocked + " " + failed);
  }
}
