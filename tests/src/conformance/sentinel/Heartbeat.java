import com.alibaba.csp.sentinel.transport.config.TransportConfig;
import com.alibaba.csp.sentinel.transport.heartbeat.SimpleHttpHeartbeatSender;

/** Sends one heartbeat. It does not start Sentinel's port for commands, which listens on all interfaces. */
public class Heartbeat {
  public static void main(String[] args) throws Exception {
    TransportConfig.setRuntimePort(8719);
    System.out.println("accepted: " + new SimpleHttpHeartbeatSender().sendHeartbeat());
  }
}
