import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.Base64;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;

/**
 * Reads lines with a format and a file in Base64. Prints a line for each file: "verdict loaded", or
 * "verdict" and the error of Spring Boot's loader.
 */
public class Verdicts {
  public static void main(String[] args) throws Exception {
    ((ch.qos.logback.classic.Logger) org.slf4j.LoggerFactory.getLogger("ROOT"))
        .setLevel(ch.qos.logback.classic.Level.OFF);
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    PrintWriter out = new PrintWriter(System.out);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] parts = line.split(" ", -1);
      out.println("verdict " + verdictOf(parts[0], Base64.getDecoder().decode(parts[1])));
    }
    out.flush();
  }

  private static String verdictOf(String format, byte[] file) {
    PropertySourceLoader loader =
        format.equals("yaml") ? new YamlPropertySourceLoader() : new PropertiesPropertySourceLoader();
    try {
      loader.load("test", new ByteArrayResource(file));
      return "loaded";
    } catch (Exception | StackOverflowError error) {
      return error.toString().replaceAll("[^!-~]+", " ");
    }
  }
}
