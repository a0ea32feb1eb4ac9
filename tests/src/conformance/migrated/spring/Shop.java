package shop;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** An application that knows no registry: its starters and properties choose one. */
@SpringBootApplication
public class Shop {
  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @Bean
  @LoadBalanced
  RestTemplate services() {
    return new RestTemplate();
  }

  @RestController
  record Routes(RestTemplate services, Environment settings) {
    @GetMapping("/")
    String host() throws UnknownHostException {
      return InetAddress.getLocalHost().getHostName();
    }

    @GetMapping("/call/{service}")
    String call(@PathVariable String service) {
      return services.getForObject("http://" + service + "/", String.class);
    }

    @GetMapping("/greeting")
    String greeting() {
      return settings.getProperty("greeting", "none");
    }
  }
}
