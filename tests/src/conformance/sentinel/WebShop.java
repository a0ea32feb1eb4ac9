import com.alibaba.csp.sentinel.transport.command.SentinelApiHandlerAdapter;
import com.alibaba.csp.sentinel.transport.command.SentinelApiHandlerMapping;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The same application with Spring Boot, whose own port takes Sentinel's commands. */
@EnableAutoConfiguration
@Import({SentinelApiHandlerMapping.class, SentinelApiHandlerAdapter.class})
public class WebShop {
  public static void main(String[] args) throws Exception {
    SpringApplication.run(WebShop.class, "--server.port=8719");
    Shop.main(args);
  }
}
