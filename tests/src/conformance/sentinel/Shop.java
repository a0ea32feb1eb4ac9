import com.alibaba.csp.sentinel.Entry;
import com.alibaba.csp.sentinel.EntryType;
import com.alibaba.csp.sentinel.SphU;
import com.alibaba.csp.sentinel.Tracer;
import com.alibaba.csp.sentinel.context.ContextUtil;
import com.alibaba.csp.sentinel.init.InitExecutor;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import com.alibaba.csp.sentinel.slots.block.RuleConstant;
import com.alibaba.csp.sentinel.slots.block.authority.AuthorityRule;
import com.alibaba.csp.sentinel.slots.block.authority.AuthorityRuleManager;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * An application that Sentinel protects. For each line `ID RESOURCE CALLER` of its input, it makes
 * 20 calls at once, and prints `ID PASSED`. The caller is also the parameter of the calls.
 */
public class Shop {
  private static final int CALLS = 20;
  /** Longer than Sentinel's window, so that earlier calls do not count. */
  private static final int QUIET_MS = 1100;

  public static void main(String[] args) throws Exception {
    if (Boolean.getBoolean("shop.hasRule")) {
      AuthorityRule rule = new AuthorityRule();
      rule.setResource("admin");
      rule.setLimitApp("robot");
      rule.setStrategy(RuleConstant.AUTHORITY_BLACK);
      AuthorityRuleManager.loadRules(List.of(rule));
    }
    InitExecutor.doInit();
    call("start", "anyone");
    int rate = Integer.getInteger("shop.rate", 0);
    if (rate > 0) SteadyShop.start(rate);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split("\t");
      Thread.sleep(QUIET_MS);
      int passed = 0;
      for (int i = 0; i < CALLS; i++) if (call(words[1], words[2])) passed++;
      System.out.println(words[0] + " " + passed);
    }
    System.exit(0);
  }

  private static boolean call(String resource, String caller) {
    ContextUtil.enter("shop", caller);
    try {
      // System rules apply only to inbound calls.
      EntryType type = resource.equals("inbound") ? EntryType.IN : EntryType.OUT;
      Entry entry = SphU.entry(resource, type, 1, caller);
      if (resource.equals("failing")) Tracer.trace(new IllegalStateException());
      entry.exit(1, caller);
      return true;
    } catch (BlockException blocked) {
      return false;
    } finally {
      ContextUtil.exit();
    }
  }
}
