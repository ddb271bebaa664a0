// Takes a lock or campaigns with etcd's own recipes, and reports the end of its session: etcd_recipes mutex|campaign
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func main() {
	client, err := clientv3.NewFromURL(os.Getenv("LEASEHOLD_ENDPOINTS"))
	if err != nil {
		log.Fatal(err)
	}
	session, err := concurrency.NewSession(client, concurrency.WithTTL(10))
	if err != nil {
		log.Fatal(err)
	}
	if os.Args[1] == "mutex" {
		err = concurrency.NewMutex(session, "scheduler").Lock(context.Background())
	} else {
		err = concurrency.NewElection(session, "scheduler").Campaign(context.Background(), "go")
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("working with etcd's recipe")
	<-session.Done()
	fmt.Println("stopped working")
}
