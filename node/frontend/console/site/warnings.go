package site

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
	"mail-locked", "address-changed", "unconfirmed-records", "files-to-erase", health.Invited,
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
	"disk-stalled":        "overview.trouble.writing",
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

// AdminNotice stands for all technical warnings, for a user who is no administrator.
type AdminNotice struct {
	Texts []string // the text keys of their effects, each once
	Grave bool
}

// GatherTechnical returns the warnings in plain words, and one notice in place of the technical ones.
// The notice is nil if there are none.
func GatherTechnical(all []health.Warning) (plain []health.Warning, n *AdminNotice) {
	for _, w := range all {
		if !IsTechnical(w) {
			plain = append(plain, w)
			continue
		}

		if n == nil {
			n = new(AdminNotice)
		}
		n.Grave = n.Grave || w.Grave
		if text := plainText(w); !slices.Contains(n.Texts, text) {
			n.Texts = append(n.Texts, text)
		}
	}
	return plain, n
}

// IsTechnical reports whether a warning is meant for an administrator.
func IsTechnical(w health.Warning) bool { return !slices.Contains(officerReasons, w.Reason) }

// plainText returns the text key that describes a technical warning to officers.
func plainText(w health.Warning) string {
	switch {
	case plainTexts[w.Reason] != "":
		return plainTexts[w.Reason]
	case strings.HasPrefix(w.Reason, "address-"):
		return "overview.trouble.voting-page"
	case w.ToDo != nil && w.ToDo.Task == problem.BackUp, strings.Contains(w.Reason, "backup"):
		return "overview.trouble.backups"
	case w.Grave:
		return "overview.trouble.grave"
	}
	return "overview.trouble.maintenance"
}
