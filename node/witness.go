package node

import (
	"context"
	"crypto"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/ledger"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/access/admission"
	"pyvnode/node/health"
	"pyvnode/node/records"
	"pyvnode/node/settings"
	"pyvnode/node/tlog/cosign"
	"pyvnode/node/tlog/tiles"
)

// vouch starts the background tasks that track confirmations, ballots and books, and that write
// witness entries and the node's election records. They run until the node is closed.
func (r *Running) vouch() {
	r.live = livecount.New(r.node.store, *r.node.own)
	r.books = livebook.New(r.node.store, r.live)
	r.elections = livetally.New(r.node.store, r.live, *r.node.own)
	r.elections.Remember(livetally.OpenChecked(filepath.Join(r.o.Data, CheckedFile), r.log))
	proofs := livetally.CacheProofs(r.elections, filepath.Join(r.o.Data, ProofsFile), r.log)
	admission.ShareTallies(r.node.Writer, r.elections)
	r.node.VouchedBy(records.Counting(r.live))
	ctx, stop := context.WithCancel(context.Background())
	r.stopVouching = stop
	log, haste := r.log, livecount.NewHaste(livetally.ItemWitnessAfter)
	r.serving.Go(func() {
		// If this fails, the node keeps serving.
		if err := r.live.Run(ctx, livecount.Options{WitnessAfter: r.witnessAfter(), Vouch: r.witness, Haste: haste, Logger: log}); err != nil {
			log.Error("confirmation tracking has stopped", "error", err)
		}
	})
	r.serving.Go(func() {
		defer func() { _ = proofs.Close() }() // losing the cache only costs time
		err := r.elections.Run(ctx, livetally.Options{ViewAfter: r.o.ViewAfter, WitnessAfter: r.witnessAfter(), Haste: haste, Write: r.write, MaySign: r.mayWrite, Logger: log})
		if err != nil {
			log.Error("election tracking has stopped", "error", err)
		}
	})
	r.serving.Go(func() { r.announceGapWhenReady(ctx) })
	r.serving.Go(func() { r.beTrustee(ctx) })
	r.serving.Go(func() { r.attend(ctx) })
	r.serving.Go(func() { r.conduct(ctx) })
}

// cosign starts signing checkpoints: the node's own and, if it is a cosigner, those of others.
func (r *Running) cosign(key crypto.Signer) {
	r.cosigning = cosign.Serve(cosign.Options{
		Host: r.net.Host(), Genesis: r.node.Genesis(), Own: *r.node.own, Key: key, Store: r.node.store, Live: r.live,
		MaySign: r.net.MaySign, File: filepath.Join(r.o.Data, CosignedFile), Saved: filepath.Join(r.o.Data, CheckpointsFile),
		Log: settings.PartLogger(r.o.Logger, settings.PartAPI),
	})
	r.tiles = tiles.New(r.node.store, r.cosigning.Checkpoint, r.cosigning.Covered)
}

func (r *Running) witnessAfter() time.Duration {
	if r.o.WitnessAfter > 0 {
		return r.o.WitnessAfter
	}
	return livecount.DefaultWitnessAfter
}

// witness appends a witness entry to the node's own log.
func (r *Running) witness(ctx context.Context, cite map[ledger.Origin]uint64) error {
	return r.write(ctx, ledger.KindWitness, new(record.Dict), cite)
}

// vouchingCollector exports confirmation metrics to Prometheus.
type vouchingCollector struct {
	live  *livecount.Ledger
	after time.Duration
}

var (
	descBacked     = prometheus.NewDesc("pyvnode_ledger_backed_entries", "Undisputed entries that are backed, except witness entries.", nil, nil)
	descConfirmed  = prometheus.NewDesc("pyvnode_ledger_confirmed_entries", "Undisputed entries that are confirmed, except witness entries.", nil, nil)
	descSilent     = prometheus.NewDesc("pyvnode_ledger_silent_cosigners", "Cosigners that are overdue in vouching for entries.", nil, nil)
	descAlarms     = prometheus.NewDesc("pyvnode_ledger_alarms", "Forked logs with both branches backed: more cosigners are Byzantine than the network tolerates.", nil, nil)
	descConfirmAge = prometheus.NewDesc("pyvnode_ledger_confirmed_age_seconds",
		"Time since the confirmed part of a named origin's log last grew, or since the node started if it has not.", []string{"origin"}, nil)
)

// Describe implements [prometheus.Collector].
func (c vouchingCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descBacked, descConfirmed, descSilent, descAlarms, descConfirmAge} {
		to <- d
	}
}

// Collect implements [prometheus.Collector].
func (c vouchingCollector) Collect(to chan<- prometheus.Metric) {
	now := time.Now()
	v := health.VouchedIn(c.live, now, c.after)
	if v == nil {
		return
	}
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	gauge(descBacked, float64(v.Events.Backed))
	gauge(descConfirmed, float64(v.Events.Confirmed))
	gauge(descSilent, float64(len(v.Silent)))
	gauge(descAlarms, float64(len(v.Alarms)))
	for _, o := range c.live.Rules().Named() {
		if at := c.live.Confirmed(o); !at.IsZero() {
			gauge(descConfirmAge, now.Sub(at).Seconds(), o.String())
		}
	}
}
