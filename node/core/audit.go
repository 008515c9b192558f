package core

import (
	"context"
	"runtime"
	"time"

	"pyvnode/ledger/audit"
	"pyvnode/node/base/chores"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records/compare"
)

// auditAfter delays the first audit after startup, to leave the disk to other work.
const auditAfter = 10 * time.Minute

// Audits returns the current and the last audit of the node's ledger.
func (n *Node) Audits() *health.Audits { return n.audits }

// ScheduleAudits audits the ledger at an interval, on one processor.
func (n *Node) ScheduleAudits(c *chores.Runner, every time.Duration) {
	first := max(chores.Due(n.audits.Since(), every), min(every, auditAfter))
	c.Repeat(first, every, func(context.Context) error { return n.beginAudit(1) })
}

// BeginAudit starts an audit on half of the processors, so that the node keeps serving.
func (n *Node) BeginAudit() error { return n.beginAudit(max(1, runtime.GOMAXPROCS(0)/2)) }

// beginAudit starts a background audit with the given number of workers.
func (n *Node) beginAudit(workers int) error {
	began := time.Now()
	return n.audits.Begin(n.ledger.Store().Snapshot, n.ledger.Genesis(), workers, func(report *audit.Report, err error) {
		if err == nil {
			err = health.ClearDamage(n.o.Data, report, began)
		}
		if err == nil {
			acknowledged, _ := health.ReadAcknowledgements(n.o.Data) // an unreadable file acknowledges nothing
			verdict := health.Judge(health.Checks{Report: report, Acknowledged: acknowledged})
			err = compare.VerdictError("the node's ledger", verdict)
		}
		n.Note("audit", err)
	})
}

// damageCheck is the interval at which a node stores the damage that its reads have met.
const damageCheck = time.Second

// watchDamage calls [Node.noteDamage] periodically, and once more when ctx is done.
func (n *Node) watchDamage(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-time.After(damageCheck):
		case <-ctx.Done():
		}
		n.noteDamage()
	}
}

// noteDamage stores the damage that reads of any ledger have met, so that it outlasts a restart.
func (n *Node) noteDamage() {
	if err := n.ledger.NoteDamage(n.o.Data); err != nil {
		n.log.Error("the warning about a damaged file was not stored", "error", err)
	}
}
