//go:build linux

package main

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"pyvnode/node/client"
)

// deliverPrivately measures batches of private records, which one party sends to all others. A record counts once
// every recipient has said that it has the document.
func (r *run) deliverPrivately(p *pyvnode) error {
	var delivered atomic.Int64
	var group errgroup.Group
	began := time.Now()
	for range batchWriters {
		group.Go(func() error {
			for time.Since(began) < *window {
				batch := make([]client.Record, batchSize)
				for i := range batch {
					batch[i] = client.Record{Kind: "invoice", JSON: map[string]string{"v": newValue()}}
				}
				if _, err := p.clients[0].PutPrivate(context.Background(), []string{"all"}, batch, client.Received); err != nil {
					return err
				}
				delivered.Add(batchSize)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	r.report("private records: records/s", float64(delivered.Load())/time.Since(began).Seconds())
	return nil
}

// keyedBatches is like [run.batches], but each record has a key. That costs a lookup on a node with private records.
func (r *run) keyedBatches(p *pyvnode) error {
	return r.load("batches with keys", batchWriters, func(writer int) error {
		values := newValues(batchSize)
		batch := make([]client.Record, len(values))
		for i, value := range values {
			batch[i] = client.Record{Kind: "note", Key: value, Time: time.Now(), JSON: map[string]string{"v": value}}
		}
		if _, err := p.clients[writer%r.up].Put(context.Background(), batch, client.Confirmed); err != nil {
			return err
		}
		r.remember(values...)
		return nil
	})
}
