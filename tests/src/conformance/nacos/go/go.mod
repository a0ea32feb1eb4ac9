module client

go 1.24

require github.com/nacos-group/nacos-sdk-go/v2 v2.3.2
