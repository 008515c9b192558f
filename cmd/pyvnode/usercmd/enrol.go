package usercmd

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
)

func newUserEnrolCmd(a *cli.App) *cobra.Command {
	var image string
	var force bool
	cmd := &cobra.Command{
		Use:   "enrol NAME",
		Short: "Create a second factor (TOTP) for a user",
		Long: `Creates the secret of a user's second factor, from which an authenticator app computes a code every 30 seconds. It
prints the secret as text, as an otpauth URI and, on a terminal, as a QR code to scan. Enrolling again creates a new
secret, and codes from the old one stop working. On a terminal, without --png, a secret that is in use is replaced only
once you enter a code from the new one.`,
		Example: `  pyvnode user enrol anna
  pyvnode user enrol anna --png anna.png`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := os.Lstat(image); image != "" && err == nil && !force && !cli.IsOwnOutput(image, users.IsPNG) {
				return terminal.FileExists(image)
			}
			return a.WithAccounts(func(accounts *users.Accounts) error {
				before, _ := accounts.User(cmd.Context(), args[0]) // enrolling reports any error
				if before.Proven && image == "" && !a.JSON() && terminal.IsTerminal(a.Stdin) && terminal.IsTerminal(a.Stdout) {
					return enrolWithCode(cmd.Context(), a, accounts, before.Name)
				}

				e, err := operations.EnrolUser.Run(cmd.Context(), a.Caller(), accounts, args[0])
				if err != nil {
					return ofUser(args[0], err)
				}
				if before.Proven {
					a.Talk("warning: the old codes no longer work, so this user cannot log in until they have the new secret")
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
				return printEnrolment(a, e, image)
			})
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, "replace any existing file, not only an older image")
	cmd.Flags().StringVar(&image, "png", "", "also write the QR code to this file, as an image that only you can read")
	return cmd
}

func printEnrolment(a *cli.App, e *users.Enrolment, image string) error {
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
		if _, err := io.WriteString(a.Stdout, "\n"+terminal.QRText(modules)); err != nil {
			return err
		}
	}
	a.Talk("Show it to this user only, and have them enter a code soon: until then, anyone with their password can fetch it once too.")
	return nil
}
