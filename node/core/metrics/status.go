package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// networkCollector exports network metrics to Prometheus.
type networkCollector struct{ overview func() netstatus.Overview }

var networkMetrics = []struct {
	desc  *prometheus.Desc
	value func(*netstatus.Overview) float64
}{
	{networkDesc("peers", "Connected peers."), func(s *netstatus.Overview) float64 { return float64(s.Peers) }},
	{networkDesc("agreeing_peers", "Connected peers with the same digest."), func(s *netstatus.Overview) float64 { return float64(s.Agreeing) }},
	{networkDesc("parked_entries", "Entries waiting for other entries that they cite."), func(s *netstatus.Overview) float64 { return float64(s.Parked) }},
	{networkDesc("unverified_entries", "Entries whose signatures are still to be checked."), func(s *netstatus.Overview) float64 { return float64(s.Unverified) }},
	{networkDesc("may_sign", "1 while the node accepts records, otherwise 0: status says why."), func(s *netstatus.Overview) float64 {
		if s.Signing == netstatus.SigningReady {
			return 1
		}
		return 0
	}},
}

var descReceived = prometheus.NewDesc("pyvnode_network_received_entries_total",
	"Entries received from peers, by channel and by whether they were already stored.", []string{"way", "held"}, nil)

func networkDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("pyvnode_network_"+name, help, nil, nil)
}

// Describe implements [prometheus.Collector].
func (c networkCollector) Describe(to chan<- *prometheus.Desc) {
	for _, m := range networkMetrics {
		to <- m.desc
	}
	to <- descReceived
}

// Collect implements [prometheus.Collector].
func (c networkCollector) Collect(to chan<- prometheus.Metric) {
	s := c.overview()
	for _, m := range networkMetrics {
		to <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, m.value(&s))
	}
	for way, came := range map[string]netstatus.EntryCounts{"gossip": s.Received.Gossip, "link": s.Received.Links, "sync": s.Received.Sync} {
		to <- prometheus.MustNewConstMetric(descReceived, prometheus.CounterValue, float64(came.New), way, "no")
		to <- prometheus.MustNewConstMetric(descReceived, prometheus.CounterValue, float64(came.Held), way, "yes")
	}
}

// warningsCollector exports the node's warnings and party connections to Prometheus.
type warningsCollector struct{ status func() health.Status }

var descParty = prometheus.NewDesc("pyvnode_network_party_connection",
	"1 for each other party, by how it is connected (direct, relayed or none) and through which peer ID.", []string{"origin", "connection", "via"}, nil)

var descAnswered = prometheus.NewDesc("pyvnode_network_party_answered_timestamp_seconds",
	"When each other party last answered a comparison of ledgers, and with which result. Absent if it has not.", []string{"origin", "result"}, nil)

var descMatched = prometheus.NewDesc("pyvnode_network_party_matched_timestamp_seconds",
	"When each other party last had this node's ledger, or 0 if it has not.", []string{"origin"}, nil)

func collectComparison(to chan<- prometheus.Metric, p health.Party) {
	origin := p.Origin.String()
	if p.Heard != nil {
		to <- prometheus.MustNewConstMetric(descAnswered, prometheus.GaugeValue, float64(p.Heard.Unix()), origin, p.Result)
	}

	matched := 0.0
	if p.Matched != nil {
		matched = float64(p.Matched.Unix())
	}
	to <- prometheus.MustNewConstMetric(descMatched, prometheus.GaugeValue, matched, origin)
}

var descWarnings = prometheus.NewDesc("pyvnode_warnings",
	"Current warnings, as doctor lists them, by reason; grave is yes if something does not work until it is fixed.", []string{"reason", "grave"}, nil)

var descRestorable = prometheus.NewDesc("pyvnode_backup_restorable",
	"1 if there is a backup and doctor has no warning about it; otherwise 0.", nil, nil)

// Describe implements [prometheus.Collector].
func (c warningsCollector) Describe(to chan<- *prometheus.Desc) {
	to <- descWarnings
	to <- descParty
	to <- descAnswered
	to <- descMatched
	to <- descRestorable
}

// Collect implements [prometheus.Collector].
func (c warningsCollector) Collect(to chan<- prometheus.Metric) {
	type labels struct{ reason, grave string }
	count := map[labels]int{}
	s := c.status()
	for _, p := range s.Named {
		if !p.Own {
			via := ""
			if p.Peer != nil {
				via = p.Peer.Via.String()
			}
			to <- prometheus.MustNewConstMetric(descParty, prometheus.GaugeValue, 1, p.Origin.String(), string(p.Connection), via)
			collectComparison(to, p)
		}
	}
	for _, w := range s.Warnings {
		l := labels{w.Reason, "no"}
		if w.Grave {
			l.grave = "yes"
		}
		count[l]++
	}
	for l, n := range count {
		to <- prometheus.MustNewConstMetric(descWarnings, prometheus.GaugeValue, float64(n), l.reason, l.grave)
	}

	restorable := 0.0
	if s.Backups != nil && s.Backups.Last != nil && health.BackupWarning(s.Warnings) == nil {
		restorable = 1
	}
	to <- prometheus.MustNewConstMetric(descRestorable, prometheus.GaugeValue, restorable)
}

// backupAge exports the age of the last backup to Prometheus.
type backupAge struct{ data string }

var descBackupAge = prometheus.NewDesc("pyvnode_backup_age_seconds", "Time since the start of the last successful backup. Absent if there was none.", nil, nil)

// Describe implements [prometheus.Collector].
func (backupAge) Describe(to chan<- *prometheus.Desc) { to <- descBackupAge }

// Collect implements [prometheus.Collector].
func (b backupAge) Collect(to chan<- prometheus.Metric) {
	if last, err := health.LastBackup(b.data); err == nil && last != nil {
		to <- prometheus.MustNewConstMetric(descBackupAge, prometheus.GaugeValue, time.Since(last.Time).Seconds())
	}
}
