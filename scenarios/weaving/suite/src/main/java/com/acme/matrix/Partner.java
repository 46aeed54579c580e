package com.acme.matrix;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** An annotation that gets its policies indirectly, from another composed annotation. */
@RemoteCall("partners")
@Retention(RetentionPolicy.RUNTIME)
public @interface Partner {}
