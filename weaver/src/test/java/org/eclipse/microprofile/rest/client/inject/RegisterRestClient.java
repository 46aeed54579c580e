package org.eclipse.microprofile.rest.client.inject;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stands in for the annotation of MicroProfile, which the weaver knows only by name. */
@Retention(RetentionPolicy.RUNTIME)
public @interface RegisterRestClient {}
