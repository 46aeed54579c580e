/**
 * The properties of a class that weaving must preserve besides its behaviour: reflection, stack traces, serial
 * versions, class file versions. Start reading at {@link dev.reknit.scenarios.shape.Reflected}.
 */
@NullMarked
package dev.reknit.scenarios.shape;

import org.jspecify.annotations.NullMarked;
