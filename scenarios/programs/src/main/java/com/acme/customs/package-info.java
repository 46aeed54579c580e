/** The second module of the shipping program. It uses nothing of Reknit, and not every release weaves it. */
@NullMarked
package com.acme.customs;

import org.jspecify.annotations.NullMarked;
