package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const requestTimeout = 5 * time.Second

var errLockLost = errors.New("lost the lock")

// withLock waits for a lock, runs the work, and releases the lock when the work has returned.
// The work's context ends when the lock is at risk or lost, or when the parent context ends.
func withLock(parent context.Context, client *clientv3.Client, name string, ttl time.Duration,
	work func(ctx context.Context, token int64) error) error {
	sent := time.Now()
	request, cancel := context.WithTimeout(parent, requestTimeout)
	defer cancel()
	lease, err := client.Grant(request, int64(ttl.Seconds()))
	if err != nil {
		return err
	}
	defer func() {
		request, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		_, _ = client.Revoke(request, lease.ID) // If this fails, the lease expires.
	}()

	ctx, stop := context.WithCancel(parent)
	defer stop()
	// Renewals outlast ctx, so that the work keeps its lock while it cleans up.
	renewals, endRenewals := context.WithCancel(context.Background())
	defer endRenewals()
	go renew(renewals, client, lease, sent, stop)

	token, err := acquire(ctx, client, name, lease.ID, stop)
	if err == nil {
		err = work(ctx, token)
	}
	if ctx.Err() != nil && parent.Err() == nil {
		return errLockLost
	}
	return err
}

// renew renews a lease. It calls stop two thirds of the TTL after the last successful request was sent.
func renew(ctx context.Context, client *clientv3.Client, lease *clientv3.LeaseGrantResponse,
	lastSent time.Time, stop func()) {
	ttl := time.Duration(lease.TTL) * time.Second
	atRisk := time.AfterFunc(ttl*2/3-time.Since(lastSent), stop)
	defer atRisk.Stop()
	ticker := time.NewTicker(ttl / 10)
	defer ticker.Stop()
	renewed := make(chan time.Time)
	for {
		select {
		case <-ticker.C:
			go func(sent time.Time) { // A slow member must not delay the next renewal.
				request, cancel := context.WithTimeout(ctx, ttl)
				defer cancel()
				if _, err := client.KeepAliveOnce(request, lease.ID); err == nil {
					select {
					case renewed <- sent:
					case <-ctx.Done():
					}
				}
			}(time.Now())
		case sent := <-renewed:
			if sent.After(lastSent) {
				lastSent = sent
				atRisk.Reset(ttl*2/3 - time.Since(sent))
			}
		case <-ctx.Done():
			return
		}
	}
}

// acquire adds a key to the lock's queue, and waits until it is the oldest. It calls stop if that key is deleted.
func acquire(ctx context.Context, client *clientv3.Client, name string, lease clientv3.LeaseID,
	stop func()) (token int64, err error) {
	key := fmt.Sprintf("%s/%x", name, lease)
	request, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	put, err := client.Put(request, key, "", clientv3.WithLease(lease))
	if err != nil {
		return 0, err
	}
	token = put.Header.Revision
	go func() {
		awaitNoKey(ctx, client, key)
		stop()
	}()
	awaitNoKey(ctx, client, name+"/", append(clientv3.WithLastCreate(), clientv3.WithMaxCreateRev(token-1))...)

	request, cancel = context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	own, err := client.Get(request, key) // The key may have expired during the wait.
	if err != nil {
		return 0, err
	}
	if len(own.Kvs) == 0 {
		return 0, errLockLost
	}
	return token, ctx.Err()
}

// awaitNoKey returns when a query finds no key, or when ctx ends. It repeats the query in case a watch goes silent.
func awaitNoKey(ctx context.Context, client *clientv3.Client, key string, options ...clientv3.OpOption) {
	for isGone := false; !isGone && ctx.Err() == nil; {
		request, cancel := context.WithTimeout(ctx, requestTimeout)
		found, err := client.Get(request, key, options...)
		switch {
		case ctx.Err() != nil: // A release interrupts the query, which is no failure.
		case err != nil:
			log.Printf("cannot read %s: %v", key, err)
			<-request.Done()
		case len(found.Kvs) == 0:
			isGone = true
		default:
			<-client.Watch(request, string(found.Kvs[0].Key), clientv3.WithRev(found.Header.Revision+1))
		}
		cancel()
	}
}
