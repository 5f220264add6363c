// Package kubernetes has what objects of all kinds share.
package kubernetes

import "reflect"

// UntypedArgs is an object as its YAML has it.
type UntypedArgs map[string]any

// ElementType makes it an input of a resource.
func (UntypedArgs) ElementType() reflect.Type { return reflect.TypeFor[map[string]any]() }
