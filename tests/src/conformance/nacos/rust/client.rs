//! Makes one call of the crate nacos-sdk for each request to port 8080, as `client/Client.java` does.
//! The arguments are the addresses of the nodes, the password, and the name of this machine.

use nacos_sdk::api::config::{
    ConfigChangeListener, ConfigResponse, ConfigService, ConfigServiceBuilder,
};
use nacos_sdk::api::error::{Error, Result};
use nacos_sdk::api::naming::{
    NamingChangeEvent, NamingEventListener, NamingService, NamingServiceBuilder, ServiceInstance,
};
use nacos_sdk::api::props::ClientProps;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::sync::Arc;

const GROUP: &str = "DEFAULT_GROUP";

struct Client {
    naming: NamingService,
    config: ConfigService,
    host: String,
}

struct Printer;

impl NamingEventListener for Printer {
    fn event(&self, event: Arc<NamingChangeEvent>) {
        let instances = event.instances.as_deref().unwrap_or_default();
        println!("list {} {}", event.service_name, addresses(instances));
    }
}

impl ConfigChangeListener for Printer {
    fn notify(&self, config: ConfigResponse) {
        let content = Some(config.content().as_str()).filter(|text| !text.is_empty());
        println!("config {} {}", config.data_id(), content.unwrap_or("null"));
    }
}

fn main() -> std::result::Result<(), Box<dyn std::error::Error>> {
    tracing_subscriber::fmt().with_ansi(false).with_writer(std::io::stderr).init();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let client = runtime.block_on(Client::connect(&std::env::args().collect::<Vec<_>>()))?;
    let listener = TcpListener::bind("0.0.0.0:8080")?;
    println!("started");
    for stream in listener.incoming() {
        let mut stream = stream?;
        let lines = BufReader::new(&stream).lines().map_while(|line| line.ok());
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        let Some(path) = head.first().and_then(|line| line.split(' ').nth(1)) else { continue };
        let result = runtime.block_on(client.call(&path[1..].split('/').collect::<Vec<_>>()));
        let text = result.unwrap_or_else(|error| error.to_string());
        write!(stream, "HTTP/1.0 200 OK\r\n\r\n{text}")?;
    }
    Ok(())
}

impl Client {
    async fn connect(args: &[String]) -> Result<Client> {
        let props = ClientProps::new().server_addr(&args[1]);
        let props = props.auth_username("any").auth_password(&args[2]);
        let naming = NamingServiceBuilder::new(props.clone()).enable_auth_plugin_http();
        let config = ConfigServiceBuilder::new(props).enable_auth_plugin_http();
        let host = args[3].clone();
        Ok(Client { naming: naming.build().await?, config: config.build().await?, host })
    }

    async fn call(&self, words: &[&str]) -> Result<String> {
        let Client { naming, config, .. } = self;
        let (name, group) = (words[1].to_string(), GROUP.to_string());
        match words[0] {
            "register" => naming.register_instance(name, None, self.instance(words[2])).await?,
            "deregister" => naming.deregister_instance(name, None, self.instance(words[2])).await?,
            "subscribe" => naming.subscribe(name, None, vec![], Arc::new(Printer)).await?,
            "listen" => config.add_listener(name, group, Arc::new(Printer)).await?,
            verb => return self.ask(verb, name, &words[2..]).await,
        }
        Ok("ok".into())
    }

    async fn ask(&self, verb: &str, name: String, rest: &[&str]) -> Result<String> {
        let Client { naming, config, .. } = self;
        let group = GROUP.to_string();
        Ok(match verb {
            "list" => addresses(&naming.get_all_instances(name, None, vec![], false).await?),
            "services" => naming.get_service_list(1, 100, Some(name)).await?.0.join(","),
            "get" => match config.get_config(name, group).await {
                Err(Error::ConfigNotFound(_)) => "null".into(),
                found => found?.content().clone(),
            },
            "publish" => config.publish_config(name, group, rest[0].into(), None).await?.to_string(),
            "remove" => config.remove_config(name, group).await?.to_string(),
            _ => "unknown call".into(),
        })
    }

    fn instance(&self, port: &str) -> ServiceInstance {
        let port = port.parse().expect("a port");
        ServiceInstance { ip: self.host.clone(), port, ..Default::default() }
    }
}

/// Omits the instances that a caller would skip.
fn addresses(instances: &[ServiceInstance]) -> String {
    let usable = instances.iter().filter(|one| one.healthy && one.enabled);
    let mut addresses: Vec<String> = usable.map(ServiceInstance::ip_and_port).collect();
    addresses.sort();
    addresses.join(",")
}
