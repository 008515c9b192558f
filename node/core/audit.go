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
	return n.audits.Begin(n.ledger.Store().Snapshot, n.ledger.Genesis(), workers, func(report *audit.Report, err error) {
		if err == nil {
			acknowledged, _ := health.ReadAcknowledgements(n.o.Data) // an unreadable file acknowledges nothing
			verdict := health.Judge(health.Checks{Report: report, Acknowledged: acknowledged})
			err = compare.VerdictError("the node's ledger", verdict)
		}
		n.Note("audit", err)
	})
}
