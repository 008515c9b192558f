package sheet

import "strings"

// ReadWords parses the vocabulary used to recognise columns and cells. Each section has a name in
// brackets, followed by one line per language, such as "de: betrag, umsatz". Lines starting with #
// are comments.
func ReadWords(text string) map[string][]string {
	all, section := map[string][]string{}, ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		switch _, list, ok := strings.Cut(line, ": "); {
		case line == "" || line[0] == '#':
		case line[0] == '[':
			section = strings.Trim(line, "[]")
			all[section] = nil
		case ok:
			all[section] = append(all[section], strings.Split(list, ", ")...)
		}
	}
	return all
}
