import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Makes one call of nacos-client for each request to port 8080, such as `/register/orders/80`, and
 * prints what its listeners get. The arguments are the client's properties, as `NAME=VALUE`.
 */
public record Client(NamingService naming, ConfigService config, String host) {
  private static final String GROUP = "DEFAULT_GROUP";

  public static void main(String[] args) throws Exception {
    var properties = new Properties();
    for (var arg : args) properties.setProperty(arg.split("=")[0], arg.split("=", 2)[1]);
    var client =
        new Client(
            NacosFactory.createNamingService(properties),
            NacosFactory.createConfigService(properties),
            InetAddress.getLocalHost().getHostName());
    var server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.createContext("/", client::answer);
    server.start();
    System.out.println("started");
  }

  private void answer(HttpExchange exchange) throws IOException {
    Object result;
    try {
      result = call(exchange.getRequestURI().getPath().substring(1).split("/"));
    } catch (NacosException refusal) {
      result = "refused with " + refusal.getErrCode();
    }
    exchange.sendResponseHeaders(200, 0);
    try (var body = exchange.getResponseBody()) {
      body.write(String.valueOf(result).getBytes(StandardCharsets.UTF_8));
    }
  }

  private Object call(String[] words) throws NacosException {
    if (words.length == 1) return host;
    var name = words[1];
    switch (words[0]) {
      case "register" -> naming.registerInstance(name, instance(words[2], true));
      case "deregister" -> naming.deregisterInstance(name, instance(words[2], true));
      case "persist" -> naming.registerInstance(name, instance(words[2], false));
      case "unpersist" -> naming.deregisterInstance(name, instance(words[2], false));
      case "batch" -> {
        var ports = Arrays.stream(words[2].split(","));
        naming.batchRegisterInstance(name, GROUP, ports.map(one -> instance(one, true)).toList());
      }
      case "subscribe" ->
          naming.subscribe(
              name, event -> print("list", name, addresses(((NamingEvent) event).getInstances())));
      case "listen" ->
          config.addListener(
              name,
              GROUP,
              new AbstractListener() {
                @Override
                public void receiveConfigInfo(String content) {
                  print("config", name, content);
                }
              });
      default -> {
        return ask(words[0], name, Arrays.copyOfRange(words, 2, words.length));
      }
    }
    return "ok";
  }

  private Object ask(String verb, String name, String[] rest) throws NacosException {
    return switch (verb) {
      case "list" -> addresses(naming.getAllInstances(name, false));
      case "describe" -> describe(naming.getAllInstances(name, false).get(0));
      case "services" -> String.join(",", naming.getServicesOfServer(1, 100, name).getData());
      case "get" -> config.getConfig(name, GROUP, 3_000);
      case "publish" -> config.publishConfig(name, GROUP, rest[0]);
      case "cas" -> config.publishConfigCas(name, GROUP, rest[0], rest[1]);
      case "remove" -> config.removeConfig(name, GROUP);
      default -> "unknown call";
    };
  }

  private Instance instance(String port, boolean isEphemeral) {
    var instance = new Instance();
    instance.setIp(host);
    instance.setPort(Integer.parseInt(port));
    instance.setEphemeral(isEphemeral);
    instance.setClusterName("east");
    instance.setWeight(0.5);
    instance.setMetadata(Map.of("city", "\u676d\u5dde"));
    return instance;
  }

  private static String describe(Instance one) {
    var metadata = new TreeMap<>(one.getMetadata());
    return "%s %s %s %s".formatted(one.getClusterName(), one.getWeight(), one.isEphemeral(), metadata);
  }

  /** Omits the instances that a caller would skip. */
  private static String addresses(List<Instance> instances) {
    return instances.stream()
        .filter(one -> one.isHealthy() && one.isEnabled())
        .map(Instance::toInetAddr)
        .sorted()
        .collect(Collectors.joining(","));
  }

  private static void print(String kind, String name, String value) {
    System.out.println(kind + " " + name + " " + value);
  }
}
