import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.model.Problem;

/** Sets up the library that uses the HTTP client of the JDK. */
class Connect {
  static ApiClient to(String url, String token) {
    ApiClient client = new ApiClient();
    client.updateBaseUri(url);
    client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + token));
    client.setObjectMapper(client.getObjectMapper().registerModule(
        new SimpleModule().addSerializer(File.class, new JsonSerializer<File>() {
          public void serialize(File file, JsonGenerator json, SerializerProvider all) throws IOException {
            Files.copy(file.toPath(), (OutputStream) json.getOutputTarget());
          }
        })));
    return client;
  }

  static Problem problemOf(ApiException refusal) {
    try {
      return new ApiClient().getObjectMapper().readValue(refusal.getResponseBody(), Problem.class);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
