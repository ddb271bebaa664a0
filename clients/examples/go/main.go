// Works whenever this process holds the lock "scheduler".
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            strings.Split(os.Getenv("LEASEHOLD_ENDPOINTS"), ","),
		DialKeepAliveTime:    10 * time.Second, // Pings detect a member that has gone silent.
		DialKeepAliveTimeout: 3 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()

	for ctx.Err() == nil {
		err := withLock(ctx, client, "scheduler", 10*time.Second, schedule)
		if err != nil && ctx.Err() == nil {
			fmt.Println(err)
			time.Sleep(time.Second)
		}
	}
}

func schedule(ctx context.Context, token int64) error {
	defer fmt.Println("stopped working")
	for ctx.Err() == nil {
		fmt.Println("working with token", token) // Your work goes here.
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}
