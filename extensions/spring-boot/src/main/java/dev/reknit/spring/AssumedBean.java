package dev.reknit.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a field that the weaver has excluded from the state as injected. Woven classes contain this name. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
@interface AssumedBean {}
