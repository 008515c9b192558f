package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots/roll"
)

// ListFlags holds the flags that control how a spreadsheet of people is read.
type ListFlags struct {
	Read             roll.Options
	columns          []string
	separator, dates string
}

// AddFlags adds the flags to a command's flag set.
func (l *ListFlags) AddFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&l.columns, "map", nil, "meaning of a column, as HEADING=COLUMN; ignore leaves it out; repeat for more")
	flags.StringVar(&l.dates, "dates", "", "day-first or month-first, if the dates are ambiguous")
	AddEncodingFlag(flags, &l.Read.Encoding, "the list")
	flags.StringVar(&l.Read.Sheet, "sheet", "", "sheet with the voters, if several sheets of a workbook list people")
	flags.StringVar(&l.separator, "separator", "", "separator of the cells, if it is detected wrongly: semicolon, comma, tab or bar")
	flags.BoolVar(&l.Read.OmitLapsed, "omit-lapsed", false, "leave out people who seem to have lapsed, left or died, instead of asking")
}

// separators maps the values of --separator to cell separators.
var separators = map[string]rune{"semicolon": ';', ";": ';', "comma": ',', ",": ',', "tab": '\t', "\t": '\t', "bar": '|', "|": '|'}

// Options parses the flags.
func (l *ListFlags) Options() (roll.Options, error) {
	o := l.Read
	o.Columns = map[string]roll.Column{}
	for _, text := range l.columns {
		at := strings.LastIndexByte(text, '=')
		column := roll.Column(text[at+1:])
		if at < 1 || !slices.Contains(roll.Columns(), string(column)) {
			return o, terminal.UsageError("--map: want HEADING=COLUMN, with one of the known columns", "see: pyvnode election roll --columns")
		}
		o.Columns[text[:at]] = column
	}
	if o.Separator = separators[l.separator]; o.Separator == 0 && l.separator != "" {
		return o, terminal.UsageError("--separator: want semicolon, comma, tab or bar", "")
	}
	if o.Dates = roll.DateOrder(l.dates); o.Dates != roll.Told && o.Dates != roll.DayFirst && o.Dates != roll.MonthFirst {
		return o, terminal.UsageError("--dates: want day-first or month-first", "")
	}
	return o, nil
}

// maxFindings limits the findings printed as text. The rest are only counted.
const maxFindings = 100

// PrintFindings prints a list's errors and doubts, and an empty line after them.
func PrintFindings(w io.Writer, findings []roll.Finding) (err error) {
	for i, f := range findings {
		if i == maxFindings {
			err = errors.Join(err, terminal.PrintLine(w, "and %d more; --format json lists all", len(findings)-i))
			break
		}
		sort := "doubtful"
		switch {
		case f.Wrong:
			sort = "WRONG"
		case f.Asks:
			sort = "AGREE?"
		}
		hint := f.Hint
		switch { // show the flag to type
		case f.Reason == roll.Published && f.Cell != "":
			hint += fmt.Sprintf(": --map %q", f.Cell+"=ignore")
		case f.Reason == roll.Gone && f.Asks:
			hint += "; --omit-lapsed leaves out all such lines"
		}
		err = errors.Join(err, terminal.Columns(w, []int{8, 0}, sort, f.String()+"; "+hint))
	}
	if len(findings) > 0 {
		err = errors.Join(err, terminal.PrintLine(w, ""))
	}
	return err
}

// AgreeRow says how to confirm a list's questions.
func AgreeRow(token string) [2]string {
	return [2]string{"to agree", "--agree " + token + ", if what is marked with AGREE? is right"}
}
