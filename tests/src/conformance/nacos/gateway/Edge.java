package edge;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** A gateway without code of its own: its routes and its Sentinel rules come from Nacos. */
@SpringBootApplication
public class Edge {
  public static void main(String[] args) {
    SpringApplication.run(Edge.class, args);
  }
}
