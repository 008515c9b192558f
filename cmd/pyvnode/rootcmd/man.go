package rootcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/manual"
)

func newManCmd() *cobra.Command {
	var dir string
	var asHTML bool
	cmd := &cobra.Command{
		Use:   "man",
		Short: "Write the man pages of all commands, or the manual as a web site",
		Example: `  pyvnode man --dir /usr/local/share/man/man1
  pyvnode man --html --dir manual`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dir == "" {
				return terminal.UsageError("no directory given", "name it with --dir")
			}
			if err := os.MkdirAll(dir, 0o755); err != nil {
				return err
			}
			if asHTML {
				return writeSite(dir)
			}
			return writeManPages(cmd.Root(), dir)
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "directory for the pages; created if it is missing")
	cmd.Flags().BoolVar(&asHTML, "html", false, "write the whole manual as a web site, which starts at index.html and needs no server")
	return cmd
}

// writeSite writes the files that the console serves at /help.
func writeSite(dir string) error {
	site, err := manual.Site()
	if err != nil {
		return err
	}

	for name, content := range site {
		file := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// writeManPages writes a man page for each command. Common sections go on the main page.
func writeManPages(root *cobra.Command, dir string) error {
	if err := doc.GenManTree(root, &doc.GenManHeader{Title: "PYVNODE", Section: "1", Source: "pyvnode"}, dir); err != nil {
		return err
	}
	page := filepath.Join(dir, root.Name()+".1")
	raw, err := os.ReadFile(page)
	if err != nil {
		return err
	}
	const next = "\n.SH SEE ALSO"
	before, after, _ := strings.Cut(string(raw), next)
	return os.WriteFile(page, []byte(before+manSections()+next+after), 0o644)
}

// manSections returns the roff sections on exit codes, files and the environment.
func manSections() string {
	var b strings.Builder
	section := func(title string, rows [][2]string) {
		fmt.Fprintf(&b, "\n.SH %s", title)
		for _, row := range rows {
			fmt.Fprintf(&b, "\n.TP\n\\fB%s\\fP\n%s", roff(row[0]), roff(row[1]))
		}
	}
	var codes, environment [][2]string
	for code, means := range terminal.ExitCodes() {
		codes = append(codes, [2]string{fmt.Sprint(code), means})
	}
	for _, s := range settings.Table() {
		environment = append(environment, [2]string{s.Env(), s.Help})
	}
	section("EXIT STATUS", codes)
	section("FILES", [][2]string{
		{"~/.pyvnode", "the data directory: the node's key, the genesis document, the ledger, users, and the journal. Never run two nodes on copies of one."},
		{"/var/lib/pyvnode", "the data directory of the service."},
		{"~/.config/pyvnode/config.json", "settings. The service reads /etc/pyvnode/config.json."},
	})
	section("ENVIRONMENT", append([][2]string{{settings.EnvConfig, "the configuration file"}}, environment...))
	return b.String()
}

// roff escapes text for roff.
func roff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`, "\n", " ").Replace(text)
	if strings.HasPrefix(text, ".") || strings.HasPrefix(text, "'") {
		text = `\&` + text
	}
	return text
}
