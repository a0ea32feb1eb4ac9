import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.JSON;
import org.openapitools.client.model.Problem;

/** Sets up the generator's default library. */
class Connect {
  static ApiClient to(String url, String token) {
    ApiClient client = new ApiClient().setBasePath(url);
    client.setBearerToken(token);
    return client;
  }

  static Problem problemOf(ApiException refusal) {
    return JSON.deserialize(refusal.getResponseBody(), Problem.class);
  }
}
