// Cheap tries to lower the cost of argon2id outside a test, and prints each panic.
package main

import (
	"fmt"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
)

func main() {
	try(users.CheapInTests)
	try(vault.CheapInTests)
}

func try(f func()) {
	defer func() { fmt.Println(recover()) }()
	f()
}
