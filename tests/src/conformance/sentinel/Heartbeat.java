import com.alibaba.csp.sentinel.transport.HeartbeatSender;
import com.alibaba.csp.sentinel.transport.config.TransportConfig;
import java.util.ServiceLoader;

/** Sends one heartbeat. It does not start Sentinel's port for commands, which listens on all interfaces. */
public class Heartbeat {
  public static void main(String[] args) {
    TransportConfig.setRuntimePort(Integer.getInteger("csp.sentinel.api.port"));
    boolean isAccepted = false;
    try {
      isAccepted = ServiceLoader.load(HeartbeatSender.class).iterator().next().sendHeartbeat();
    } catch (Exception failure) {
      // Sentinel's own timer only logs it too.
      failure.printStackTrace();
    }
    System.out.println("accepted: " + isAccepted);
  }
}
