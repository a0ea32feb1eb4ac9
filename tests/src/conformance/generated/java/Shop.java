import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Calls a node through the generated client, and prints what it answers. */
public class Shop {
  interface Call {
    void run() throws ApiException;
  }

  public static void main(String[] args) throws Exception {
    String url = System.getenv("ROLLCALL_SERVER");
    ApiClient client = Connect.to(url, System.getenv("ROLLCALL_TOKEN"));
    instances(client);
    keys(new KvApi(client));
    lock(client);
    group(new GroupsApi(client));
    refused(() -> new LocksApi(client).getLock("other", null));
    refused(() -> new LocksApi(Connect.to(url, "wrong")).getLock("shop", null));
  }

  static void instances(ApiClient client) throws ApiException {
    InstancesApi api = new InstancesApi(client);
    long session = System.currentTimeMillis();
    RegisterBody body = new RegisterBody()
        .addAddressesItem("http://127.0.0.1:8080").putMetadataItem("color", "blue").session(session);
    for (int time = 0; time < 2; time++) {
      Instance instance = api.registerInstance("shop/web", "web-1", body, null, null);
      print("registered", instance.getId(), instance.getStatus(), instance.getRegisteredAt() >= session);
    }
    api.renewInstance("shop/web", "web-1", null, null, session, null);
    api.overrideInstance("shop/web", "web-1", new PatchBody().weight(5L), null, null);
    ServiceView service = new ServicesApi(client)
        .getService("shop/web", null, null, InstanceStatus.UP, null, null, null, null, null);
    for (Instance one : service.getInstances()) {
      print("read", one.getAddresses().get(0), one.getWeight(), one.getMetadata().get("color"));
    }
    api.cancelInstance("shop/web", "web-1", null, null, session);
    refused(() -> api.renewInstance("shop/web", "web-1", null, null, session, null));
  }

  static void keys(KvApi api) throws Exception {
    String key = System.getenv("KEY");
    Path file = Files.write(Path.of("value"), HexFormat.of().parseHex(System.getenv("VALUE")));
    KvPutAnswer put = api.putKey(key, file.toFile(), null, null, null, null);
    Path read = api.getKey(key, null, null, null).toPath();
    print("value", HexFormat.of().formatHex(Files.readAllBytes(read)));
    Files.delete(read);

    TxnAnswer answer = api.transact(new TxnBody()
        .addComparesItem(new TxnCompare().key(key).modRevision(put.getModRevision()))
        .addThenItem(new TxnOperation().delete(new TxnOperationDelete().key("shop/none")))
        .addThenItem(new TxnOperation().get(new TxnOperationGet().key(key))));
    List<TxnResult> results = answer.getResults();
    byte[] value = Base64.getDecoder().decode(results.get(1).getGet().getValueBase64());
    print("transaction", answer.getSucceeded(), results.get(0).getDeleted(), value.length);
  }

  static void lock(ApiClient client) throws ApiException {
    LocksApi api = new LocksApi(client);
    long lease = new LeasesApi(client).grantLease(new GrantBody().ttlMs(60_000L)).getId();
    AcquireLockAnswer first = api.acquireLock("shop", new AcquireBody().owner("a").lease(lease), null, null);
    AcquireLockAnswer second = api.acquireLock("shop", new AcquireBody().owner("b").lease(lease), null, "keep");
    print("lock", first.getHeld(), second.getHeld(), second.getPosition());
    api.releaseLock("shop", new ReleaseBody().owner("a").token(first.getToken()));
  }

  static void group(GroupsApi api) throws ApiException {
    GroupSettings settings = new GroupSettings().source(new ShardSource().count(4L));
    GroupView group = api.putGroup("shop", settings, null);
    print("group", group.getSettings().getSource().getCount());
  }

  static void refused(Call call) {
    try {
      call.run();
    } catch (ApiException refusal) {
      print("refused", refusal.getCode(), Connect.problemOf(refusal).getCode());
    }
  }

  static void print(Object... words) {
    System.out.println(String.join(" ", List.of(words).stream().map(String::valueOf).toList()));
  }
}
