"""
Makes one call of nacos-sdk-python for each request to port 8080, as `client/Client.java` does, with
the default arguments of the SDK. The arguments are the addresses of the nodes, the password, and the
name of this machine.
"""

import logging
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

import nacos
from nacos.listener import SubscribeListener

GROUP = "DEFAULT_GROUP"


def addresses(hosts):
    """Omits the instances that a caller would skip."""
    usable = (one for one in hosts if one["healthy"] and one["enabled"])
    return ",".join(sorted(f"{one['ip']}:{one['port']}" for one in usable))


def subscribe(name):
    def show(*_event):
        known = client.subscribed_local_manager.get_local_instances(name) or {}
        print("list", name, addresses(one.instance for one in known.values()), flush=True)

    client.subscribe([SubscribeListener(show, name)], 1, service_name=name)
    show()


def listen(name):
    def show(change):
        print("config", name, change["content"] or "null", flush=True)

    client.add_config_watcher(name, GROUP, show)


def label(name, port, key):
    return client.modify_naming_instance(name, host, port, metadata={key: "true"})


CALLS = {
    "register": lambda name, port: client.add_naming_instance(
        name, host, int(port), heartbeat_interval=5
    ),
    "register-once": lambda name, port: client.add_naming_instance(name, host, int(port)),
    "deregister": lambda name, port: client.remove_naming_instance(name, host, int(port)),
    "beat": lambda name, port: client.send_heartbeat(name, host, int(port))["code"],
    "disable": lambda name, port: client.modify_naming_instance(name, host, port, enable=False),
    "enable": lambda name, port: client.modify_naming_instance(name, host, port, enable=True),
    "label": label,
    "labels": lambda name, port: ",".join(client.get_naming_instance(name, host, port)["metadata"]),
    "list": lambda name: addresses(client.list_naming_instance(name)["hosts"]),
    "subscribe": lambda name: subscribe(name) or "ok",
    "listen": lambda name: listen(name) or "ok",
    "get": lambda name: client.get_config(name, GROUP) or "null",
    "publish": lambda name, content: client.publish_config(name, GROUP, content),
    "remove": lambda name: client.remove_config(name, GROUP),
}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        verb, *words = self.path[1:].split("/")
        result = CALLS[verb](*words)
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(("ok" if result is True else str(result)).encode())


# The SDK starts a process for its listeners, which imports this file again.
if __name__ == "__main__":
    servers, password, host = sys.argv[1:]
    logging.basicConfig(format="%(levelname)s %(message)s")
    client = nacos.NacosClient(servers, username="any", password=password)
    server = HTTPServer(("", 8080), Handler)
    print("started", flush=True)
    server.serve_forever()
