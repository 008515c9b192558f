package home

import (
	"slices"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// officerReasons are the reasons of the warnings that are in plain words, and that need no administrator.
// Any other warning may name an address, a path or a command, so a new one is technical by default.
var officerReasons = []string{
	"party-away", "cosigner-away", "key-share-lost", "key-share-left",
	"mail-locked", "address-changed", "unconfirmed-records",
}

// plainTexts maps the reason of a technical warning to the text key of its effect on officers.
var plainTexts = map[string]string{
	"alone":               "overview.trouble.partners",
	"cut-off":             "overview.trouble.partners",
	"not-admitted":        "overview.trouble.partners",
	"other-network":       "overview.trouble.partners",
	"relay-down":          "overview.trouble.partners",
	"upgrade":             "overview.trouble.partners",
	"old-release":         "overview.trouble.partners",
	"behind":              "layout.behind",
	"no-party":            "layout.behind",
	health.Counting:       "layout.counting",
	"certificate-expired": "overview.trouble.voting-page",
	"disk":                "overview.trouble.writing",
	"disk-full":           "overview.trouble.writing",
	"not-writing":         "overview.trouble.writing",
	"changing-parties":    "overview.trouble.writing",
	"mail-paused":         "overview.trouble.email",
	"audit-findings":      "overview.trouble.records",
	"damaged-ledger":      "overview.trouble.records",
	"foreign-entries":     "overview.trouble.records",
	"frozen-log":          "overview.trouble.records",
	"own-log-forked":      "overview.trouble.records",
	health.RecordsDropped: "overview.trouble.records",
}

// adminNotice stands for all technical warnings, for a user who is no administrator.
type adminNotice struct {
	Texts []string // the text keys of their effects, each once
	Grave bool
}

// gatherTechnical replaces the technical warnings with one notice, unless the user is an administrator.
func (d *overviewData) gatherTechnical() {
	if d.Admin {
		return
	}
	warnings := extract(&d.Warnings, isTechnical)
	if len(warnings) == 0 {
		return
	}

	n := new(adminNotice)
	for _, w := range warnings {
		n.Grave = n.Grave || w.Grave
		if text := plainText(w); !slices.Contains(n.Texts, text) {
			n.Texts = append(n.Texts, text)
		}
	}
	d.ForAdmin = n
}

// FoldsAdvice reports whether a warning's hint is technical advice, and not a link to the page that fixes it.
func (overviewData) FoldsAdvice(w health.Warning) bool {
	return isTechnical(w) && (w.ToDo == nil || hasTask(w, problem.ShowPeers))
}

func isTechnical(w health.Warning) bool { return !slices.Contains(officerReasons, w.Reason) }

// plainText returns the text key that describes a technical warning to officers.
func plainText(w health.Warning) string {
	switch {
	case plainTexts[w.Reason] != "":
		return plainTexts[w.Reason]
	case strings.HasPrefix(w.Reason, "address-"):
		return "overview.trouble.voting-page"
	case hasTask(w, problem.BackUp), strings.Contains(w.Reason, "backup"):
		return "overview.trouble.backups"
	case w.Grave:
		return "overview.trouble.grave"
	}
	return "overview.trouble.maintenance"
}
