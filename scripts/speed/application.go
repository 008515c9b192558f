//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"pyvnode/node/client"
)

// batchWriters is the number of concurrent writers of full batches, which are spread over the parties.
const batchWriters = 8

// client returns an application's client of a party's node.
func (p *pyvnode) client(node int) (*client.Client, error) {
	printed, err := p.at(node, "--format", "json", "status")
	if err != nil {
		return nil, err
	}
	var status struct{ Network string }
	if err := json.Unmarshal([]byte(printed), &status); err != nil {
		return nil, fmt.Errorf("read the network's ID: %w", err)
	}

	c, err := client.New(fmt.Sprint("http://127.0.0.1:", apiPort+node), p.tokens[node], status.Network)
	if err != nil {
		return nil, err
	}
	c.HTTP = httpClient
	return c, nil
}

// batches reports the throughput of clients that wait until each batch is confirmed.
func (r *run) batches(p *pyvnode) (err error) {
	nodes := make([]*client.Client, r.up)
	for node := range nodes {
		if nodes[node], err = p.client(node); err != nil {
			return err
		}
	}

	return r.load("records/s in batches", batchWriters, func(node int) error {
		values := make([]string, client.MaxBatch)
		batch := make([]client.Record, client.MaxBatch)
		for i := range batch {
			values[i] = newValue()
			batch[i] = client.Record{Kind: "note", JSON: map[string]string{"v": values[i]}}
		}

		if _, err := nodes[node].Put(context.Background(), batch, client.Confirmed); err != nil {
			return err
		}
		r.remember(values...)
		return nil
	})
}

// follow times one follower from the start of the ledger to its last record.
func (r *run) follow(p *pyvnode) error {
	c, err := p.client(0)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()

	began := time.Now()
	received := 0
	for page, err := range c.Follow(ctx, "", client.Filter{Kinds: []string{"note"}}) {
		if err != nil {
			return err
		}
		if received += len(page.Events); received >= len(r.written) {
			break
		}
	}
	if received != len(r.written) {
		return fmt.Errorf("the follower received %d of %d records", received, len(r.written))
	}

	r.report("following, records/s", float64(received)/time.Since(began).Seconds())
	return nil
}
