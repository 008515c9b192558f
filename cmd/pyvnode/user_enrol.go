package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/access/users"
)

func newUserEnrolCmd(a *app) *cobra.Command {
	var image string
	var force bool
	cmd := &cobra.Command{
		Use:   "enrol NAME",
		Short: "Create a second factor (TOTP) for a user",
		Long: `Creates the secret of a user's second factor, from which an authenticator app computes a code every 30 seconds. It
prints the secret as text, as an otpauth URI and, on a terminal, as a QR code to scan. Enrolling again creates a new
secret, and codes from the old one stop working.`,
		Example: `  pyvnode user enrol anna
  pyvnode user enrol anna --png anna.png`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := os.Lstat(image); image != "" && err == nil && !force && !wasOurs(image, users.IsPNG) {
				return terminal.FileExists(image)
			}
			return a.accounts(func(accounts *users.Accounts) error {
				var e *users.Enrolment
				err := a.noteInJournal(cmd.Context(), "user enrol", args[0], "", func() (err error) {
					e, err = accounts.Enrol(cmd.Context(), args[0])
					return err
				})
				if err != nil {
					return ofUser(args[0], err)
				}
				if image != "" {
					raw, err := e.PNG()
					if err != nil {
						return err
					}
					if err := durable.WriteFile(image, raw, 0o600); err != nil {
						return fmt.Errorf("the image was not written, but %q has a new secret: %w", e.User(), err)
					}
				}
				return a.printEnrolment(e, image)
			})
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, "replace any existing file, not only an older image")
	cmd.Flags().StringVar(&image, "png", "", "also write the QR code to this file, as an image that only you can read")
	return cmd
}

func (a *app) printEnrolment(e *users.Enrolment, image string) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, struct {
			Status string `json:"status"`
			Name   string `json:"name"`
			Secret string `json:"secret"`
			URI    string `json:"uri"`
			Image  string `json:"png,omitempty"`
		}{"enrolled", e.User(), e.Secret(), e.URI(), image})
	}
	rows := [][2]string{{"user", terminal.Printable(e.User())}, {"secret", e.Secret()}, {"uri", e.URI()}}
	if image != "" {
		rows = append(rows, [2]string{"image", image})
	}
	if err := terminal.Pairs(a.Stdout, rows...); err != nil {
		return err
	}
	if terminal.IsTerminal(a.Stdout) {
		modules, err := e.QR()
		if err != nil {
			return err
		}
		if _, err := io.WriteString(a.Stdout, "\n"+qrText(modules)); err != nil {
			return err
		}
	}
	a.Talk("Show it to this user only, and have them enter a code soon: until then, anyone with their password can fetch it once too.")
	return nil
}

// qrText renders a QR code for a terminal, two rows per line, dark on light regardless of the
// terminal's colours.
func qrText(modules [][]bool) string {
	const (
		margin = 4              // quiet zone, in modules
		begin  = "\x1b[30;107m" // black on bright white (ECMA-48, §8.3.117)
		end    = "\x1b[0m\n"
	)
	dark := func(x, y int) bool { return y >= 0 && y < len(modules) && x >= 0 && x < len(modules) && modules[y][x] }
	var b strings.Builder
	for y := -margin; y < len(modules)+margin; y += 2 {
		b.WriteString(begin)
		for x := -margin; x < len(modules)+margin; x++ {
			switch upper, lower := dark(x, y), dark(x, y+1); {
			case upper && lower:
				b.WriteRune('█')
			case upper:
				b.WriteRune('▀')
			case lower:
				b.WriteRune('▄')
			default:
				b.WriteByte(' ')
			}
		}
		b.WriteString(end)
	}
	return b.String()
}
