//go:build linux

package main

import (
	"context"
	"fmt"
	"time"

	"pyvnode/node/client"
)

// follow times one follower from the start of the ledger to its last record.
func (r *run) follow(p *pyvnode) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()

	began := time.Now()
	received := 0
	for page, err := range p.clients[0].Follow(ctx, "", client.Filter{Kinds: []string{"note"}}) {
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
