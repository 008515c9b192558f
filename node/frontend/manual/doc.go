// Package manual renders the pages of package docs, as a web site and as text for a terminal.
//
// This package is internal to pyvnode, and can change with every release.
//
// The site has only relative links, and needs no server. So the console serves the same files that
// the packages contain. Nothing is parsed until somebody asks for a page.
package manual
