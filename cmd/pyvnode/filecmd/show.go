package filecmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/client"
	"pyvnode/node/frontend/localapi"
)

// stateTexts explains each state of a file.
var stateTexts = map[files.State]string{
	files.Here:        "this node has the file",
	files.Unconfirmed: "this node has the file, and its record waits for the cosigners",
	files.Waiting:     "this node fetches it when a party that has it is online, unless the status warns of a limit",
	files.Undelivered: "it never arrived, and no party can send it to this node any more",
	files.Missing:     "it is gone from this node's disk, although nobody erased it here",
	files.Damaged:     "this node's copy differs from the file that was notarised",
	files.ToErase:     "its owner or this party says erased, but this node or its backups may still have it",
	files.Kept:        "its owner says erased, and this party keeps its copy",
	files.Erased:      "this party has erased the file, and does not fetch it",
	files.Withdrawn:   "its owner says erased, and this node does not have it",
	files.NotRecorded: "this node has the bytes, but the ledger has no record of them",
	files.Unknown:     "this node has the bytes, and may yet get their record, because its ledger may be incomplete",
}

func newShowCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show ID",
		Short: "Show a file, and who says that they received, erased or keep it",
		Long: `Shows a file's state on this node, and the confirmed statements of its owner and recipients. Statements are claims:
nothing proves that a party still has a file, or that it kept no copy. Their times are by that party's clock.`,
		Example: `  pyvnode file show 7f3a`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(node *localapi.Client) error {
				f, err := localapi.Call(cmd.Context(), node, fileops.ShowFile, files.Ref{ID: args[0]}, nil)
				if err != nil {
					return err
				}
				return a.Show(f, fileRows(f)...)
			})
		},
	}
}

func fileRows(f *client.File) [][2]string {
	rows := [][2]string{{"file", f.ID}}
	if f.Kind != "" {
		rows = [][2]string{{"private", f.ID}}
	}
	if name := nameText(f); name != "" {
		rows = append(rows, [2]string{"name", name})
	}
	rows = append(rows,
		[2]string{"size", sizeText(f) + " bytes"},
		[2]string{"state", stateName(f) + ": " + stateTexts[files.State(f.State)]},
	)
	if f.Ref == "" {
		return rows
	}

	rows = append(rows,
		[2]string{"owner", f.Owner.Party},
		[2]string{"added", terminal.UTCAndLocal(f.Added)},
		[2]string{"record", f.Ref},
	)
	return append(rows, claimRows(f)...)
}

// sizeText returns a file's size, which is exact only while the node has its name.
func sizeText(f *client.File) string {
	if f.Name == "" && f.Kind == "" {
		return fmt.Sprint("up to ", f.Size)
	}
	return fmt.Sprint(f.Size)
}

func stateName(f *client.File) string { return strings.ReplaceAll(f.State, "-", " ") }

// claimRows returns a row for each recipient, and one for the owner if it has erased or kept the file.
func claimRows(f *client.File) (rows [][2]string) {
	if !f.Owner.Erased.IsZero() || !f.Owner.Kept.IsZero() {
		rows = append(rows, claimRow(f.Owner))
	}
	for _, p := range f.Recipients {
		row := claimRow(p)
		if p.SharedBy != "" {
			row[1] += " (shared by " + p.SharedBy + ")"
		}
		rows = append(rows, row)
	}
	return rows
}

func claimRow(p client.FileParty) [2]string {
	var claims []string
	if !p.Received.IsZero() {
		claims = append(claims, "received "+terminal.ShortUTC(p.Received))
	}
	if !p.Erased.IsZero() {
		claims = append(claims, "erased "+terminal.ShortUTC(p.Erased))
	}
	if !p.Kept.IsZero() {
		claims = append(claims, "kept "+terminal.ShortUTC(p.Kept))
	}

	switch {
	case len(claims) > 0:
		return [2]string{p.Party + " says", strings.Join(claims, ", ")}
	case p.Observer:
		return [2]string{p.Party, "an observer, which cannot answer"}
	case p.CutOff:
		return [2]string{p.Party, "no answer, and its key has left the network or is frozen"}
	}
	return [2]string{p.Party, "no answer yet"}
}
