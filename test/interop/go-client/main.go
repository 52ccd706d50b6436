// Appends an entry and lists the contexts, with messages that protoc-gen-go has generated.
package main

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"

	contextv1 "converge/context/v1"
	ledgerv1 "converge/ledger/v1"

	"google.golang.org/protobuf/proto"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func call(method string, request, answer proto.Message) {
	body, err := proto.Marshal(request)
	check(err)
	response, err := http.Post(os.Args[1]+method, "application/proto", bytes.NewReader(body))
	check(err)
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	check(err)
	check(proto.Unmarshal(body, answer))
}

func main() {
	var appended contextv1.AppendResponse
	call("/converge.context.v1.ContextService/Append", &contextv1.AppendRequest{ContextId: "orders/1", Key: "placed"}, &appended)
	var listed ledgerv1.ListContextsResponse
	call("/converge.ledger.v1.LedgerService/ListContexts", &ledgerv1.ListContextsRequest{}, &listed)
	fmt.Println(appended.Entry.Sequence, listed.Contexts[len(listed.Contexts)-1].ContextId)
}
