// Makes one call of nacos-sdk-go for each request to port 8080, as `client/Client.java` does. The
// arguments are the addresses of the nodes, the password, and the name of this machine.
package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/config_client"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

const group = "DEFAULT_GROUP"

type client struct {
	naming naming_client.INamingClient
	config config_client.IConfigClient
	host   string
}

func main() {
	// It writes its cache and its log beside the program, unless it is given folders.
	home := os.Getenv("HOME")
	param := vo.NacosClientParam{ClientConfig: constant.NewClientConfig(
		constant.WithUsername("any"), constant.WithPassword(os.Args[2]),
		constant.WithCacheDir(home+"/cache"), constant.WithLogDir(home+"/logs"),
	)}
	for _, address := range strings.Split(os.Args[1], ",") {
		host, port, _ := strings.Cut(address, ":")
		param.ServerConfigs = append(param.ServerConfigs, *constant.NewServerConfig(host, number(port)))
	}
	c := client{must(clients.NewNamingClient(param)), must(clients.NewConfigClient(param)), os.Args[3]}
	listener := must(net.Listen("tcp", ":8080"))
	fmt.Println("started")
	panic(http.Serve(listener, c))
}

func (c client) ServeHTTP(answer http.ResponseWriter, request *http.Request) {
	words := strings.Split(request.URL.Path[1:], "/")
	result, err := c.call(words[0], words[1], words[len(words)-1])
	if err != nil {
		result = err
	}
	fmt.Fprint(answer, result)
}

func (c client) call(verb, name, last string) (any, error) {
	config := vo.ConfigParam{DataId: name, Group: group}
	switch verb {
	// The SDK has no defaults: an omitted field is false, also `Healthy` and `Ephemeral`.
	case "register", "persist", "persist-disabled":
		return c.naming.RegisterInstance(vo.RegisterInstanceParam{
			ServiceName: name, Ip: c.host, Port: number(last), Weight: 1,
			Enable: verb != "persist-disabled", Healthy: verb == "register", Ephemeral: verb == "register",
		})
	case "enable":
		return c.naming.UpdateInstance(vo.UpdateInstanceParam{
			ServiceName: name, Ip: c.host, Port: number(last), Weight: 1, Enable: true, Healthy: true,
		})
	case "deregister", "unpersist":
		return c.naming.DeregisterInstance(vo.DeregisterInstanceParam{
			ServiceName: name, Ip: c.host, Port: number(last), Ephemeral: verb == "deregister",
		})
	case "subscribe":
		show := func(instances []model.Instance, _ error) { fmt.Println("list", name, addresses(instances)) }
		return true, c.naming.Subscribe(&vo.SubscribeParam{ServiceName: name, SubscribeCallback: show})
	case "list":
		instances, err := c.naming.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: name})
		return addresses(instances), err
	case "services":
		page, err := c.naming.GetAllServicesInfo(vo.GetAllServiceInfoParam{GroupName: name, PageSize: 100})
		return strings.Join(page.Doms, ","), err
	case "listen":
		config.OnChange = func(_, _, _, content string) { fmt.Println("config", name, orNull(content)) }
		return true, c.config.ListenConfig(config)
	case "get":
		content, err := c.config.GetConfig(config)
		return orNull(content), err
	case "publish":
		config.Content = last
		return c.config.PublishConfig(config)
	case "remove":
		return c.config.DeleteConfig(config)
	}
	return "unknown call", nil
}

// Omits the instances that a caller would skip.
func addresses(instances []model.Instance) string {
	var usable []string
	for _, one := range instances {
		if one.Healthy && one.Enable {
			usable = append(usable, fmt.Sprintf("%s:%d", one.Ip, one.Port))
		}
	}
	slices.Sort(usable)
	return strings.Join(usable, ",")
}

func orNull(content string) string {
	if content == "" {
		return "null"
	}
	return content
}

func number(text string) uint64 {
	return must(strconv.ParseUint(text, 10, 16))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
