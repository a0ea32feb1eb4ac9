import io.micronaut.discovery.DiscoveryClient;
import io.micronaut.runtime.Micronaut;
import reactor.core.publisher.Mono;

/** Prints its setting `greeting`, and the number of instances of `shop` that it discovers. */
public class Shop {
  public static void main(String[] args) throws InterruptedException {
    // To deduce its environment, Micronaut may call the metadata addresses of clouds.
    var context = Micronaut.build(args).deduceEnvironment(false).banner(false).start();
    var discovery = context.getBean(DiscoveryClient.class);
    while (true) {
      var greeting = context.getProperty("greeting", String.class).orElse("none");
      var instances = Mono.from(discovery.getInstances("shop")).block();
      System.out.println("greeting " + greeting + ", instances " + instances.size());
      Thread.sleep(200);
    }
  }
}
