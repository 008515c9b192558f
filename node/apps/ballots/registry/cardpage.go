package registry

import (
	"os"
	"path/filepath"
	"strings"

	"pyvnode/ledger/durable"
)

// The files that record the voting page on cards that did not come from the console's printout.
const (
	WrittenCards = "written" // to files, by a command
	EmailedCards = "emailed"
)

// NoteCardPage records the voting page on a ballot's new cards, in [WrittenCards] or [EmailedCards].
// Unless they supersede all earlier cards, an earlier page stays on record.
func NoteCardPage(c CardFiles, way, page string, supersede bool) error {
	path := filepath.Join(c.Dir, way)
	if _, err := os.Lstat(path); err == nil && !supersede {
		return nil
	}
	if _, printed := c.Printed(); printed && supersede && way == WrittenCards {
		return c.SetPrinted(page)
	}
	if err := durable.MkdirAll(c.Dir); err != nil {
		return err
	}
	return durable.WriteFile(path, []byte(page), 0o600)
}

// CardPages returns the voting pages on a ballot's printed and emailed cards, without a final slash.
func CardPages(c CardFiles) (pages []string) {
	for _, path := range c.pageFiles() {
		if raw, err := durable.ReadFile(path, 1<<12); err == nil && len(raw) > 0 {
			pages = append(pages, strings.TrimSuffix(string(raw), "/"))
		}
	}
	return pages
}

func (c CardFiles) pageFiles() []string {
	return []string{filepath.Join(c.Dir, printedFile), filepath.Join(c.Dir, WrittenCards), filepath.Join(c.Dir, EmailedCards)}
}
