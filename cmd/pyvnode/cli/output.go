package cli

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/text/paper"
)

// Report is a result that can be rendered as a page.
type Report interface{ Page() *paper.Page }

// forms maps the values of --as to renderers.
var forms = map[string]func(*paper.Page, io.Writer) error{"text": printPage, "csv": (*paper.Page).CSV, "html": (*paper.Page).HTML}

// ReportFlags selects a report's format and destination.
type ReportFlags struct {
	As, Output     string
	Force, Private bool // Private makes the file readable by its owner only
}

// AddFlags adds --as, --output and --force.
func (f *ReportFlags) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.As, "as", "text", "text, csv for a spreadsheet, or html to print")
	flags.StringVarP(&f.Output, "output", "o", "", "file to write (default: standard output)")
	flags.BoolVar(&f.Force, "force", false, "replace an existing file")
}

// Check validates the flags.
func (f *ReportFlags) Check(cmd *cobra.Command) error {
	if forms[f.As] == nil {
		return terminal.UsageError("--as: there is no such format; want text, csv or html", terminal.HelpHint(cmd))
	}
	return nil
}

// PrintReport prints a report, or writes it to a file.
func (a *App) PrintReport(f *ReportFlags, answer Report) error {
	write := func(w io.Writer) error {
		if a.JSON() {
			return terminal.PrintJSON(w, answer)
		}
		page := answer.Page()
		if f.As == "csv" || (f.As == "html" && len(page.Sheets) > 0) {
			a.WarnBesideFile(caveats(page))
		}
		return forms[f.As](page, w)
	}
	if f.Output == "" {
		return a.Buffered(write)
	}
	return a.WriteFile(f, write)
}

// caveats returns a page's warnings, and the lines of its heading that say that the table is
// incomplete or doubtful. A spreadsheet or a set of letters shows neither.
func caveats(p *paper.Page) []string {
	all := slices.Clone(p.Warnings)
	for _, fact := range p.About {
		switch label, text := fact[0], fact[1]; label {
		case "warning":
			all = append(all, text)
		case "left out", "to check":
			all = append(all, label+": "+text)
		}
	}
	return all
}

// WarnBesideFile prints warnings to standard error, for a format that has no place for them.
func (a *App) WarnBesideFile(warnings []string) {
	for _, text := range warnings {
		a.Talk("warning: %s", text)
	}
}

// WriteFile writes a file atomically and prints its name.
func (a *App) WriteFile(f *ReportFlags, write func(io.Writer) error) error {
	perm := durable.Readable
	if f.Private {
		perm = durable.Private
	}
	file, err := CreateOutput(f.Output, f.Force, perm)
	if err != nil {
		return err
	}
	defer func() { _ = file.Abort() }() // no-op after Commit
	if err := write(file); err != nil {
		return err
	}
	if err := file.Commit(); err != nil {
		return err
	}
	a.Talk("It is in %s.", f.Output)
	return nil
}

// printPage prints a report as text. Columns fit their content, and are narrowed if the screen is
// too small.
func printPage(p *paper.Page, w io.Writer) error {
	p = p.Bare()
	if err := terminal.Pairs(w, slices.Concat(p.About, LabelledRows("warning", p.Warnings))...); err != nil {
		return err
	}
	if len(p.Heads) == 0 {
		return printNotes(p, w)
	}
	widths, names := make([]int, len(p.Heads)), make([]string, len(p.Heads))
	for i, h := range p.Heads {
		names[i] = strings.ToUpper(h.Name)
		for _, row := range append([][]string{names}, p.Rows...) {
			widths[i] = max(widths[i], terminal.ColumnsOf(terminal.Printable(row[i])))
		}
	}
	narrowColumns(p.Heads, widths)
	rows := make([][]string, len(p.Rows))
	align := func(row []string) []string {
		cells := make([]string, len(row))
		for i, cell := range row {
			if cells[i] = cell; p.Heads[i].Amount {
				cells[i] = strings.Repeat(" ", max(0, widths[i]-terminal.ColumnsOf(cell))) + cell
			}
		}
		return cells
	}
	for i, row := range p.Rows {
		rows[i] = align(row)
	}
	if err := terminal.RowsOrNone(w, widths, align(names), rows); err != nil {
		return err
	}
	if err := printNotes(p, w); err != nil || p.Annex == nil {
		return err
	}
	if _, err := io.WriteString(w, "\n"+p.Annex.Title+"\n"); err != nil {
		return err
	}
	return printPage(p.Annex, w)
}

func printNotes(p *paper.Page, w io.Writer) error {
	for _, note := range p.Notes {
		if err := terminal.Indented(w, note); err != nil {
			return err
		}
	}
	return nil
}

// narrowColumns shrinks the widest text columns until the table fits the screen.
func narrowColumns(heads []paper.Head, widths []int) {
	const gap, least = 2, 8
	for {
		all, widest := -gap, -1
		for i, width := range widths {
			all += width + gap
			canShrink := !heads[i].Amount && width > least
			if canShrink && (widest < 0 || width > widths[widest]) {
				widest = i
			}
		}
		if all <= terminal.Screen || widest < 0 {
			return
		}
		widths[widest]--
	}
}

// WriteDocument writes raw unchanged to standard output, or atomically to a file.
func (a *App) WriteDocument(output string, force bool, raw []byte) error {
	return a.writeDocument(output, force, raw, durable.Readable)
}

// WritePrivateDocument is like [App.WriteDocument], but only its owner can read the file.
func (a *App) WritePrivateDocument(output string, force bool, raw []byte) error {
	return a.writeDocument(output, force, raw, durable.Private)
}

func (a *App) writeDocument(output string, force bool, raw []byte, perm fs.FileMode) error {
	if output == "" {
		_, err := a.RawOut().Write(raw)
		return err
	}
	f, err := CreateOutput(output, force, perm)
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit

	if _, err := f.Write(raw); err != nil {
		return err
	}
	return f.Commit()
}

// CreateOutput creates an output file. It replaces an existing file only if force is set.
func CreateOutput(path string, force bool, perm fs.FileMode) (*durable.File, error) {
	if isStream(path) {
		return nil, terminal.UsageError(path+" is a device or a stream, and writing would replace it by a file",
			"name an ordinary file, or print to standard output and redirect that")
	}

	create := durable.CreateNew
	if force {
		create = durable.Create
	}
	f, err := create(path, perm)
	if errors.Is(err, fs.ErrExist) {
		return nil, terminal.FileExists(path)
	}
	return f, err
}

// isStream reports whether a path is a device, a pipe, a socket, or a link such as /dev/stdout.
func isStream(path string) bool {
	info, err := os.Stat(path)
	if err != nil || info.IsDir() {
		return false
	}
	if !info.Mode().IsRegular() {
		return true
	}

	// A standard stream may be redirected to a regular file.
	target, err := os.Readlink(path)
	return err == nil && filepath.Base(filepath.Dir(target)) == "fd"
}

// RecreateOutput is like [CreateOutput], but also replaces the command's own earlier output, as
// identified by ours. This lets the command run on a schedule.
func RecreateOutput(path string, force bool, ours func(old io.Reader) bool) (*durable.File, error) {
	return CreateOutput(path, force || IsOwnOutput(path, ours), durable.Readable)
}

// IsOwnOutput reports whether path is a regular file that ours accepts.
func IsOwnOutput(path string, ours func(old io.Reader) bool) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	return ours(f)
}
