// Calls a node through the generated client, and prints what it answers.
package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"time"

	"shop/rollcall"
)

var (
	ctx    = context.Background()
	client = connect(os.Getenv("ROLLCALL_TOKEN"))
)

func main() {
	instances()
	keys()
	lock()
	group()
	refused(must(client.GetLockWithResponse(ctx, "other", nil)).ApplicationproblemJSON4XX)
	refused(must(connect("wrong").GetLockWithResponse(ctx, "shop", nil)).ApplicationproblemJSON4XX)
}

func connect(token string) *rollcall.ClientWithResponses {
	authorize := rollcall.WithRequestEditorFn(func(_ context.Context, request *http.Request) error {
		request.Header.Set("Authorization", "Bearer "+token)
		return nil
	})
	return must(rollcall.NewClientWithResponses(os.Getenv("ROLLCALL_SERVER"), authorize))
}

func instances() {
	session := time.Now().UnixMilli()
	body := rollcall.RegisterBody{
		Addresses: []string{"http://127.0.0.1:8080"},
		Metadata:  &map[string]string{"color": "blue"},
		Session:   &session,
	}
	first := must(client.RegisterInstanceWithResponse(ctx, "shop/web", "web-1", nil, body)).JSON201
	second := must(client.RegisterInstanceWithResponse(ctx, "shop/web", "web-1", nil, body)).JSON200
	for _, instance := range []*rollcall.Instance{first, second} {
		fmt.Println("registered", instance.Id, instance.Status, instance.RegisteredAt >= session)
	}
	renew := func() {
		params := &rollcall.RenewInstanceParams{Session: &session}
		refused(must(client.RenewInstanceWithResponse(ctx, "shop/web", "web-1", params)).ApplicationproblemJSON4XX)
	}
	renew()
	must(client.OverrideInstanceWithResponse(ctx, "shop/web", "web-1", nil, rollcall.PatchBody{Weight: to[int64](5)}))
	filter := &rollcall.GetServiceParams{Status: to[rollcall.InstanceStatus]("up")}
	for _, one := range must(client.GetServiceWithResponse(ctx, "shop/web", filter)).JSON200.Instances {
		fmt.Println("read", one.Addresses[0], one.Weight, one.Metadata["color"])
	}
	params := &rollcall.CancelInstanceParams{Session: &session}
	refused(must(client.CancelInstanceWithResponse(ctx, "shop/web", "web-1", params)).ApplicationproblemJSON4XX)
	renew()
}

func keys() {
	key := os.Getenv("KEY")
	value := bytes.NewReader(must(hex.DecodeString(os.Getenv("VALUE"))))
	put := must(client.PutKeyWithBodyWithResponse(ctx, key, nil, "application/octet-stream", value)).JSON200
	fmt.Println("value", hex.EncodeToString(must(client.GetKeyWithResponse(ctx, key, nil)).Body))

	answer := must(client.TransactWithResponse(ctx, rollcall.TxnBody{
		Compares: &[]rollcall.TxnCompare{{Key: &key, ModRevision: &put.ModRevision}},
		Then: &[]rollcall.TxnOperation{
			{Delete: &rollcall.TxnOperationDelete{Key: "shop/none"}},
			{Get: &rollcall.TxnOperationGet{Key: key}},
		},
	})).JSON200
	got := must(base64.StdEncoding.DecodeString(answer.Results[1].Get.ValueBase64))
	fmt.Println("transaction", answer.Succeeded, *answer.Results[0].Deleted, len(got))
}

func lock() {
	lease := must(client.GrantLeaseWithResponse(ctx, rollcall.GrantBody{TtlMs: 60_000})).JSON201.Id
	first := must(client.AcquireLockWithResponse(ctx, "shop", nil, rollcall.AcquireBody{Owner: "a", Lease: lease})).JSON200
	keep := &rollcall.AcquireLockParams{Queue: to[rollcall.AcquireLockParamsQueue]("keep")}
	second := must(client.AcquireLockWithResponse(ctx, "shop", keep, rollcall.AcquireBody{Owner: "b", Lease: lease})).JSON202
	fmt.Println("lock", first.Held, second.Held, *second.Position)
	release := rollcall.ReleaseBody{Owner: "a", Token: first.Token}
	refused(must(client.ReleaseLockWithResponse(ctx, "shop", release)).ApplicationproblemJSON4XX)
}

func group() {
	settings := rollcall.GroupSettings{Source: rollcall.ShardSource{Count: to[int64](4)}}
	group := must(client.PutGroupWithResponse(ctx, "shop", nil, settings)).JSON201
	fmt.Println("group", *group.Settings.Source.Count)
}

func refused(problem *rollcall.Problem) {
	if problem != nil {
		fmt.Println("refused", problem.Status, problem.Code)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func to[T any](value T) *T {
	return &value
}
