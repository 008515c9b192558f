package nodecmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node"
	"pyvnode/node/frontend/localapi"
)

// practiceGuide tells the user of a practice network where everything is, and what to try.
type practiceGuide struct {
	Link           string         `json:"link"` // logs in to the first party's Network page, once
	User           string         `json:"user"`
	Password       string         `json:"password"`
	Nodes          []guideNode    `json:"nodes"`
	PeerList       string         `json:"peer_list"`
	Legacy         string         `json:"legacy"` // where the first party serves original clients
	LegacyUser     string         `json:"legacy_user"`
	LegacyPassword string         `json:"legacy_password"`
	Steps          []practiceStep `json:"steps"`
}

type guideNode struct {
	Name    string `json:"name"`
	Data    string `json:"data"`
	Console string `json:"console"`
}

// practiceStep is a command that the user can paste into a shell.
type practiceStep struct {
	Purpose string `json:"purpose"`
	Command string `json:"command"`
}

func (p *practiceRun) guide(ctx context.Context) (*practiceGuide, error) {
	c, err := localapi.Dial(ctx, p.network.Nodes[0].Data)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	login, err := c.WebLogin(ctx, node.PracticeUser)
	if err != nil {
		return nil, err
	}

	g := &practiceGuide{
		Link:           login.Page() + "?next=/network#" + login.Code,
		User:           node.PracticeUser,
		Password:       p.network.Password,
		PeerList:       p.network.PeerList,
		Legacy:         p.nodes[0].Status().Legacy,
		LegacyUser:     node.PracticeClient,
		LegacyPassword: node.PracticeClientPassword,
	}
	for i, n := range p.network.Nodes {
		g.Nodes = append(g.Nodes, guideNode{Name: n.Name, Data: n.Data, Console: p.nodes[i].Status().Web})
	}
	g.Steps = practiceSteps(p.network, g.Legacy)
	return g, nil
}

// practiceSteps returns the commands of the README's tour. Each names its data directory with a flag,
// because the user's environment may name another one.
func practiceSteps(p *node.PracticeNetwork, legacy string) []practiceStep {
	first, second := p.Nodes[0], p.Nodes[1]
	background := " &"
	if runtime.GOOS == "windows" {
		background = ""
	}

	return []practiceStep{
		{
			fmt.Sprintf("Write a record at %s, as an original client", first.Name),
			commandLine("legacy", "client", legacy, "--user", node.PracticeClient, "--password-file", p.PasswordFile,
				"rput", "note", p.RecordFile),
		},
		{
			fmt.Sprintf("See it arrive at %s, with its hop count", second.Name),
			commandLine("--data", second.Data, "list", "--follow", "--hops", "--limit", "1"),
		},
		{
			"Stop " + second.Name,
			commandLine("--data", second.Data, "stop"),
		},
		{
			fmt.Sprintf("Write another record, and see %s fall behind on the Network page", second.Name),
			commandLine("--data", first.Data, "put", "--kind", "note", "text=meanwhile"),
		},
		{
			fmt.Sprintf("Start %s again, and see it catch up", second.Name),
			commandLine("--data", second.Data, "--config", second.Config, "run", "--quiet") + background,
		},
		{
			fmt.Sprintf("Notarise a file, share it with %s, and see it arrive on the Files page", second.Name),
			commandLine("--data", first.Data, "file", "add", p.RecordFile, "--to", second.Name),
		},
		{
			"Get the auditor's verdict",
			commandLine("--data", p.Auditor().Data, "check"),
		},
	}
}

// commandLine returns a shell command that runs this program.
func commandLine(args ...string) string {
	words := []string{shellWord(programName())}
	for _, arg := range args {
		words = append(words, shellWord(arg))
	}
	return strings.Join(words, " ")
}

func shellWord(word string) string {
	if runtime.GOOS != "windows" {
		return cli.ShellQuote(word)
	}
	if strings.Contains(word, " ") { // cmd.exe knows no single quotes
		return `"` + word + `"`
	}
	return word
}

// programName returns "pyvnode" if PATH leads to this program, and its path otherwise.
func programName() string {
	const name = "pyvnode"
	self, err := os.Executable()
	if err != nil {
		return name
	}
	if found, err := exec.LookPath(name); err == nil && durable.SameFile(found, self) {
		return name
	}
	return self
}

func (g *practiceGuide) print(a *cli.App) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, g)
	}

	rows := [][2]string{{"link", g.Link}, {"user", g.User}, {"password", g.Password}}
	for _, n := range g.Nodes {
		rows = append(rows, [2]string{n.Name, n.Console})
	}
	rows = append(rows,
		[2]string{"peer list", g.PeerList},
		[2]string{"originals", fmt.Sprintf("%s, as user %s with password %s", g.Legacy, g.LegacyUser, g.LegacyPassword)},
	)
	if err := terminal.Pairs(a.Stdout, rows...); err != nil {
		return err
	}

	// The commands bypass the terminal's line wrapping, which would break them when they are pasted.
	var steps strings.Builder
	steps.WriteString("\nPaste these commands into another terminal, one at a time:\n")
	for i, step := range g.Steps {
		fmt.Fprintf(&steps, "\n%d. %s:\n   %s\n", i+1, step.Purpose, terminal.Printable(step.Command))
	}
	if _, err := io.WriteString(a.Stdout, steps.String()+"\n"); err != nil {
		return err
	}

	a.Talk("The link logs you in to %s once. Ctrl-C stops all nodes and deletes them.", g.Nodes[0].Name)
	return nil
}
