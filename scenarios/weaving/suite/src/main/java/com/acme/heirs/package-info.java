/**
 * Application-style classes that inherit annotations. Nothing in the class file of a subclass mentions Reknit, not even
 * the package name in its debug information. Start reading at {@link com.acme.heirs.Base}.
 */
@NullMarked
package com.acme.heirs;

import org.jspecify.annotations.NullMarked;
