package recordcmd

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

func newMintCmd(a *cli.App) *cobra.Command {
	var (
		kind, payload string
		strength      int
		count         int
		packed        bool
	)
	cmd := &cobra.Command{
		Use:   "mint {KEY=VALUE … | --payload JSON}",
		Short: "Make a record without storing it",
		Long: `Creates a record from a payload, adding a header, timestamps, a hash and proof of work. It is printed as
one line, which "pyvnode put --file" accepts.

key=value is text, key:=JSON a typed value: amount:=125, rate:=1.5, tags:='["a","bc"]', blob:='{"bytes":"AAH+"}'.
If there is no network, or it requires no proof of work, records get the strength that original servers require, which
is 4. For many records that only nodes will see, --strength 1 is much faster.`,
		Example: `  pyvnode mint --kind ballot choice=yes
  pyvnode mint --kind charity donor=Anna amount:=125 > gift.ndjson`,
		Args: terminal.Arguments(cobra.ArbitraryArgs),
		RunE: func(cmd *cobra.Command, args []string) error {
			dict, err := readPayload(cmd, args, payload)
			if err != nil {
				return err
			}
			if kind != "" {
				if err := ledger.CheckKind(kind); err != nil {
					return terminal.UsageError("--kind: "+err.Error(), "")
				}
			}
			if !cmd.Flags().Changed("strength") {
				if strength, err = a.StrengthOf(kind); err != nil {
					return err
				}
			} else if strength < 1 || strength > ledger.MaxStrength {
				return terminal.UsageError(fmt.Sprintf("--strength is %d; 1 to %d are allowed", strength, ledger.MaxStrength), "")
			}
			if count < 1 {
				return terminal.UsageError(fmt.Sprintf("--count is %d; at least 1 is allowed", count), "")
			}
			for range count {
				r, err := a.Mint(cmd.Context(), dict, strength)
				if err != nil {
					return err
				}
				line, err := cli.MintedLine(kind, r, packed)
				if err != nil {
					return err
				}
				if _, err := a.RawOut().Write(line); err != nil {
					return err
				}
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&kind, "kind", "", "kind of the record, which the line then includes")
	flags.StringVar(&payload, "payload", "", "the payload as one JSON object")
	flags.IntVar(&strength, "strength", ledger.DefaultStrength, "proof of work in zero hex digits; defaults to the network's requirement, if it has one")
	flags.IntVar(&count, "count", 1, "make this many records of the same payload, each with its own header")
	flags.BoolVar(&packed, "packed", false, "print the packed text of the original protocol instead of JSON")
	return cmd
}

// readPayload builds a payload from key=value arguments or from --payload.
func readPayload(cmd *cobra.Command, args []string, payload string) (*record.Dict, error) {
	given := cmd.Flags().Changed("payload")
	switch {
	case given && len(args) > 0:
		return nil, terminal.UsageError("give either --payload or key=value arguments, not both", terminal.HelpHint(cmd))
	case !given && len(args) == 0:
		return nil, terminal.UsageError("no payload: give key=value arguments or --payload", terminal.HelpHint(cmd))
	case given:
		return payloadObject(payload)
	}
	d := new(record.Dict)
	for _, arg := range args {
		key, value, err := parsePair(arg)
		if err != nil {
			return nil, err
		}
		if _, twice := d.Get(record.Text(key)); twice {
			return nil, terminal.UsageError(fmt.Sprintf("key %q is given twice", key), "")
		}
		d.Set(record.Text(key), value)
	}
	return d, nil
}

func payloadObject(text string) (*record.Dict, error) {
	value, err := record.ParseJSONValue([]byte(text))
	if err != nil {
		return nil, terminal.UsageError("--payload: "+detailOf(err), "")
	}
	d, ok := value.(*record.Dict)
	if !ok {
		return nil, terminal.UsageError("--payload: want a JSON object", "")
	}
	return d, nil
}

// detailOf returns the message of a [record.Error] without its reason code.
func detailOf(err error) string {
	if bad, ok := errors.AsType[*record.Error](err); ok {
		return bad.Detail
	}
	return err.Error()
}

// Common number formats that are not valid JSON.
var (
	decimalComma    = regexp.MustCompile(`^-?[0-9]+,[0-9]+$`)
	groupedByComma  = regexp.MustCompile(`^-?[0-9]{1,3}(,[0-9]{3})+(\.[0-9]+)?$`)
	groupedByPoint  = regexp.MustCompile(`^-?[0-9]{1,3}((\.[0-9]{3})+,[0-9]+|(\.[0-9]{3}){2,})$`)
	nearlyJSON      = regexp.MustCompile(`^-?([0-9]+\.?[0-9]*|\.[0-9]+)$`)
	zerosInFront    = regexp.MustCompile(`^(-?)0+([0-9])`)
	ignoredInNumber = strings.NewReplacer("_", "", "'", "", " ", "")
)

// nearestNumbers suggests the JSON numbers that an invalid number may have meant.
func nearestNumbers(text string) (guesses []string) {
	plain := ignoredInNumber.Replace(strings.TrimPrefix(strings.TrimSpace(text), "+"))
	if decimalComma.MatchString(plain) {
		guesses = append(guesses, strings.Replace(plain, ",", ".", 1))
	}
	switch {
	case groupedByComma.MatchString(plain):
		guesses = append(guesses, strings.ReplaceAll(plain, ",", ""))
	case groupedByPoint.MatchString(plain):
		guesses = append(guesses, strings.Replace(strings.ReplaceAll(plain, ".", ""), ",", ".", 1))
	case nearlyJSON.MatchString(plain):
		plain = zerosInFront.ReplaceAllString(plain, "$1$2")
		if strings.HasSuffix(plain, ".") {
			plain += "0"
		}
		if sign, fraction, bare := strings.Cut(plain, "."); bare && (sign == "" || sign == "-") {
			plain = sign + "0." + fraction
		}
		guesses = append(guesses, plain)
	}
	return slices.DeleteFunc(guesses, func(guess string) bool {
		_, err := record.ParseJSONValue([]byte(guess))
		return err != nil || guess == text
	})
}

// parsePair parses key=text or key:=JSON.
func parsePair(arg string) (string, record.Value, error) {
	key, text, ok := strings.Cut(arg, "=")
	key, typed := strings.CutSuffix(key, ":")
	if !ok || key == "" {
		return "", nil, terminal.UsageError(fmt.Sprintf("argument %q is not key=value", arg), "text is key=value, a typed value key:=JSON")
	}
	if !typed {
		return key, record.Text(text), nil
	}
	value, err := record.ParseJSONValue([]byte(text))
	if err != nil {
		hint := fmt.Sprintf("for text write %s=%s", key, text)
		if numbers := nearestNumbers(text); len(numbers) > 0 {
			hint = fmt.Sprintf("for a number write %s:=%s; ", key, strings.Join(numbers, " or "+key+":=")) + hint
		}
		return "", nil, terminal.UsageError(fmt.Sprintf("value of %q: %s", key, detailOf(err)), hint)
	}
	return key, value, nil
}
