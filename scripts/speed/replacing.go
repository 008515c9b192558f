//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"

	"pyvnode/node/client"
)

// orderKeys remembers the current record of each key that one writer changes.
type orderKeys struct {
	name    string
	current [batchSize][]string
	next    int
}

func newOrderKeys(prefix string, writers int) []orderKeys {
	all := make([]orderKeys, writers)
	for i := range all {
		all[i].name = fmt.Sprint(prefix, i)
	}
	return all
}

func (k *orderKeys) record(key int, value string) client.Record {
	return client.Record{
		Kind:     "note",
		Key:      fmt.Sprint(k.name, "/", key),
		JSON:     map[string]string{"v": value},
		Replaces: client.Replacing(k.current[key]...),
	}
}

// replaceSingly is like [run.stream] without waiting, but each record replaces the previous one of its key.
func (r *run) replaceSingly(p *pyvnode) error {
	all := newOrderKeys("single", clients)
	return r.load("single records that replace", clients, func(writer int) error {
		keys, node, value := &all[writer], writer%r.up, newValue()
		body, err := json.Marshal(keys.record(keys.next, value))
		if err != nil {
			return err
		}
		var stored client.Result
		if err := fetchJSON(apiPort+node, "/api/v1/records", p.tokens[node], string(body), &stored); err != nil {
			return err
		}

		r.remember(value)
		keys.current[keys.next] = []string{stored.ID}
		keys.next = (keys.next + 1) % len(keys.current)
		return nil
	})
}

// replaceInBatches is like [run.batches], but each record replaces the previous one of its key.
func (r *run) replaceInBatches(p *pyvnode) error {
	all := newOrderKeys("batch", batchWriters)
	return r.load("batches that replace", batchWriters, func(writer int) error {
		keys, values := &all[writer], newValues(batchSize)
		batch := make([]client.Record, len(values))
		for key, value := range values {
			batch[key] = keys.record(key, value)
		}
		results, err := p.clients[writer%r.up].Put(context.Background(), batch, client.Confirmed)
		if err != nil {
			return err
		}

		r.remember(values...)
		for key, result := range results {
			keys.current[key] = []string{result.ID}
		}
		return nil
	})
}
