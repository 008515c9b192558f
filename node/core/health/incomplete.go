package health

import (
	"fmt"
	"path/filepath"
	"slices"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
)

// FetchingFile is a marker in a data directory: its node has yet to fetch the final ledger of an earlier
// network.
const FetchingFile = "fetching-earlier"

// warnIncomplete is the reason of an audit's warning that the node has yet to fetch the final ledger
// of an earlier network.
const warnIncomplete = "incomplete"

// warnShortLog is the reason of an audit's warning that the node's own log once had more entries.
const warnShortLog = "short-log"

// warnOfShortLog adds a warning to the report on a data directory if its node's log once had more entries.
func warnOfShortLog(data string, r *audit.Report) {
	former := ReadRestoreState(data).Signed
	if former.Network != r.Network {
		return
	}

	if own, _ := r.Frontier.Row(former.Origin); own.Frozen == nil && own.Size() < former.Entries {
		r.Warnings = append(r.Warnings, audit.Warning{
			Reason:  warnShortLog,
			Message: fmt.Sprintf("this node's log lacks %d of the entries that it once had", former.Entries-own.Size()),
		})
	}
}

// addLocalKnowledge extends the report on a data directory's chain with what the node knows beyond its
// ledgers: the evidence that it has saved, and the ledgers that it is still fetching.
func addLocalKnowledge(data string, r *audit.Report) {
	raw, _ := durable.ReadFile(filepath.Join(data, handover.ChainFile), handover.MaxChain)
	chain, err := handover.ParseChain(raw)
	if err != nil {
		return // there are no earlier networks, or the audit has reported the file
	}
	excuseUnfetched(data, chain, r)
	auditContradictions(data, chain, r)
}

// excuseUnfetched turns the findings that only say that a final ledger has not arrived into warnings.
// A ledger that the node once had, and that is gone or replaced, remains a finding.
func excuseUnfetched(data string, chain *handover.Chain, r *audit.Report) {
	behind, missing := Behind(data, r.Parties, r.Frontier)
	neverSynced := behind != nil && missing == 0 && len(r.Frontier) == 0
	if !neverSynced && !HasMarker(data, FetchingFile) {
		return
	}

	for i := range r.Networks {
		n := &r.Networks[i]
		at := slices.IndexFunc(r.Findings, func(f audit.Finding) bool { return f.Ended == n.ID })
		if n.Findings != 1 || at < 0 || !awaitsFinal(chain, n) {
			continue
		}

		n.Findings = 0
		r.FindingsAll--
		r.Findings = slices.Delete(r.Findings, at, at+1)
		r.Warnings = append(r.Warnings, audit.Warning{
			Reason:  warnIncomplete,
			Message: "the final ledger of the earlier network " + n.ID.Short() + " has not been fetched yet",
		})
	}
}

// awaitsFinal reports whether an earlier network's ledger is absent, or is still the node's own copy
// and not the final ledger. It reports false for a final ledger that lacks its seals, because the
// parties made it that way, and fetching it again would not help.
func awaitsFinal(chain *handover.Chain, n *audit.Network) bool {
	i := chain.Index(n.ID)
	if i < 0 || i == len(chain.Links) {
		return false
	}
	return !n.Audited || (n.Digest != nil && *n.Digest != chain.At(i+1).Predecessor.Digest)
}

// Incomplete says which final ledger of an earlier network an audited node has yet to get. It is empty if
// there is none.
func Incomplete(r *audit.Report) string {
	for _, w := range r.Warnings {
		if w.Reason == warnIncomplete {
			return w.Message
		}
	}

	for _, n := range r.Networks {
		if isRefused(r) && n.Handover != nil && n.Handover.Certified && !n.Handover.Final {
			return "the parties refuse this node, so it lacks the final ledger of the earlier network " + n.ID.Short()
		}
	}
	return ""
}

// isRefused reports whether the parties of a private network refuse the audited node.
func isRefused(r *audit.Report) bool {
	return slices.ContainsFunc(r.Warnings, func(w audit.Warning) bool { return w.Reason == audit.WarnNotAdmitted })
}
