package sheet

import "strings"

// ReadWords reads a table of words by which columns and cells are known: the name of each section in brackets, and after it a line
// for each language, such as "de: betrag, umsatz". Lines that begin with # are remarks.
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
