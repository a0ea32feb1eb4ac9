import com.alibaba.csp.sentinel.transport.command.SentinelApiHandlerAdapter;
import com.alibaba.csp.sentinel.transport.command.SentinelApiHandlerMapping;
import javax.servlet.Filter;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** The same application with Spring Boot, whose own port takes Sentinel's commands. */
@EnableAutoConfiguration
@Import({SentinelApiHandlerMapping.class, SentinelApiHandlerAdapter.class})
public class WebShop {
  public static void main(String[] args) throws Exception {
    SpringApplication.run(WebShop.class, "--server.port=8719");
    Shop.main(args);
  }

  /** Stands for a login that does not exempt one of Sentinel's paths. */
  @Bean
  Filter login() {
    return (request, response, chain) -> {
      String path = ((HttpServletRequest) request).getRequestURI();
      if (path.equals(System.getProperty("shop.refusedPath"))) {
        ((HttpServletResponse) response).setStatus(401);
      } else {
        chain.doFilter(request, response);
      }
    };
  }
}
