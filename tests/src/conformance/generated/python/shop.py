"""Calls a node through the generated client, and prints what it answers."""

import base64
import io
import os
import time

from rollcall_client import AuthenticatedClient, models
from rollcall_client.api.groups import put_group
from rollcall_client.api.instances import cancel_instance, override_instance, register_instance, renew_instance
from rollcall_client.api.kv import get_key, put_key, transact
from rollcall_client.api.leases import grant_lease
from rollcall_client.api.locks import acquire_lock, get_lock, release_lock
from rollcall_client.api.services import get_service
from rollcall_client.types import File

URL = os.environ["ROLLCALL_SERVER"]
client = AuthenticatedClient(URL, os.environ["ROLLCALL_TOKEN"])


def instances():
    session = int(time.time() * 1000)
    metadata = models.RegisterBodyMetadata.from_dict({"color": "blue"})
    body = models.RegisterBody(addresses=["http://127.0.0.1:8080"], metadata=metadata, session=session)
    for _ in range(2):
        instance = register_instance.sync("shop/web", "web-1", client=client, body=body)
        show("registered", instance.id, instance.status, instance.registered_at >= session)
    refused(renew_instance.sync("shop/web", "web-1", client=client, session=session))
    override_instance.sync("shop/web", "web-1", client=client, body=models.PatchBody(weight=5))
    for one in get_service.sync("shop/web", client=client, status=models.InstanceStatus.UP).instances:
        show("read", one.addresses[0], one.weight, one.metadata["color"])
    refused(cancel_instance.sync("shop/web", "web-1", client=client, session=session))
    refused(renew_instance.sync("shop/web", "web-1", client=client, session=session))


def keys():
    key = os.environ["KEY"]
    put = put_key.sync(key, client=client, body=File(io.BytesIO(bytes.fromhex(os.environ["VALUE"]))))
    show("value", get_key.sync(key, client=client).payload.read().hex())

    body = models.TxnBody(
        compares=[models.TxnCompare(key=key, mod_revision=put.mod_revision)],
        then=[
            models.TxnOperation(delete=models.TxnOperationDelete(key="shop/none")),
            models.TxnOperation(get=models.TxnOperationGet(key=key)),
        ],
    )
    answer = transact.sync(client=client, body=body)
    deleted, got = answer.results
    show("transaction", answer.succeeded, deleted.deleted, len(base64.b64decode(got.get.value_base_64)))


def lock():
    lease = grant_lease.sync(client=client, body=models.GrantBody(ttl_ms=60_000)).id
    first = acquire_lock.sync("shop", client=client, body=models.AcquireBody(owner="a", lease=lease))
    second = acquire_lock.sync(
        "shop", client=client, body=models.AcquireBody(owner="b", lease=lease), queue=models.AcquireLockQueue.KEEP
    )
    show("lock", first.held, second.held, second.position)
    refused(release_lock.sync("shop", client=client, body=models.ReleaseBody(owner="a", token=first.token)))


def group():
    settings = models.GroupSettings(source=models.ShardSource(count=4))
    show("group", put_group.sync("shop", client=client, body=settings).settings.source.count)


def refused(answer):
    if isinstance(answer, models.Problem):
        show("refused", answer.status, answer.code)


def show(*words):
    print(*(str(word).lower() for word in words))


instances()
keys()
lock()
group()
refused(get_lock.sync("other", client=client))
refused(get_lock.sync("shop", client=AuthenticatedClient(URL, "wrong")))
