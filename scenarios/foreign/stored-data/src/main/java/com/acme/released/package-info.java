/** The application that writes and reads the fixtures. Start reading at {@link com.acme.released.Console}. */
@NullMarked
package com.acme.released;

import org.jspecify.annotations.NullMarked;
