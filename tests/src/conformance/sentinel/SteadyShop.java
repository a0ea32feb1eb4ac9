import com.alibaba.csp.sentinel.Entry;
import com.alibaba.csp.sentinel.SphU;
import com.alibaba.csp.sentinel.Tracer;
import com.alibaba.csp.sentinel.context.ContextUtil;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A known, steady load within `Shop`. */
public class SteadyShop {
  private static final ScheduledExecutorService THREADS = Executors.newScheduledThreadPool(8);
  private static final Runnable NOTHING = () -> {};

  static void start(int rate) {
    repeat(rate, "web", () -> call("GET|/下单", () -> call("db", NOTHING)));
    repeat(rate / 2, "job", () -> call("db", NOTHING));
    repeat(rate, "web", () -> call("limited", NOTHING));
    repeat(10, "web", () -> call("failing", () -> Tracer.trace(new IllegalStateException())));
    repeat(5, "slow", () -> call("slow", () -> LockSupport.parkNanos(80_000_000)));
    for (int i = 0; i < 2; i++) repeat(1, "job", () -> call("stuck", SteadyShop::hang));
  }

  private static void repeat(int rate, String entrance, Runnable work) {
    Runnable task = () -> {
      ContextUtil.enter(entrance);
      work.run();
      ContextUtil.exit();
    };
    THREADS.scheduleAtFixedRate(task, 0, 1_000_000 / rate, TimeUnit.MICROSECONDS);
  }

  private static boolean call(String resource, Runnable work) {
    try (Entry entry = SphU.entry(resource)) {
      work.run();
      return true;
    } catch (BlockException blocked) {
      return false;
    }
  }

  private static void hang() {
    while (true) LockSupport.park();
  }
}
