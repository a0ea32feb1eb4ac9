package greeter;

import java.net.InetAddress;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/**
 * A provider or a consumer of Dubbo, as its argument says. System properties name the application
 * and its registry. The consumer calls five times a second, and prints each outcome.
 */
public class Greeter {
  public interface Greetings {
    String host();
  }

  public static void main(String[] args) throws Exception {
    if (args[0].equals("provider")) provide();
    else consume();
  }

  private static void provide() throws Exception {
    var host = InetAddress.getLocalHost().getHostName();
    var service = new ServiceConfig<Greetings>();
    service.setInterface(Greetings.class);
    service.setRef(() -> host);
    var protocol = new ProtocolConfig("dubbo", 20880);
    var dubbo = DubboBootstrap.getInstance().protocol(protocol).service(service).start();
    System.out.println("started");
    dubbo.await();
  }

  private static void consume() throws InterruptedException {
    var reference = new ReferenceConfig<Greetings>();
    reference.setInterface(Greetings.class);
    // A retry would hide a failed call, and the default of 1 s is too short for a busy machine.
    reference.setRetries(0);
    reference.setTimeout(20_000);
    DubboBootstrap.getInstance().reference(reference).start();
    var greetings = reference.get();
    System.out.println("started");
    while (true) {
      try {
        System.out.println("answer " + greetings.host());
      } catch (RuntimeException failure) {
        System.out.println("failure " + failure.getMessage());
      }
      Thread.sleep(200);
    }
  }
}
