import com.alibaba.csp.sentinel.adapter.gateway.sc.SentinelGatewayFilter;
import com.alibaba.csp.sentinel.adapter.gateway.sc.exception.SentinelGatewayBlockExceptionHandler;
import com.alibaba.csp.sentinel.init.InitExecutor;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.web.server.WebExceptionHandler;

/** A gateway on port 8080. The route `NAME` has the paths below `/NAME`, and answers 204 itself. */
@EnableAutoConfiguration
public class Gateway {
  public static void main(String[] args) {
    SpringApplication.run(Gateway.class, "--server.port=8080");
    InitExecutor.doInit();
  }

  @Bean
  RouteLocator routes(RouteLocatorBuilder builder) {
    var routes = builder.routes();
    for (String name : List.of("pay", "search", "shop")) {
      routes.route(
          name, route -> route.path("/" + name + "/**").filters(f -> f.setStatus(204)).uri("no://op"));
    }
    return routes.build();
  }

  @Bean
  GlobalFilter sentinel() {
    return new SentinelGatewayFilter();
  }

  @Bean
  @Order(Ordered.HIGHEST_PRECEDENCE)
  WebExceptionHandler blocked(ServerCodecConfigurer codecs) {
    return new SentinelGatewayBlockExceptionHandler(List.of(), codecs);
  }
}
