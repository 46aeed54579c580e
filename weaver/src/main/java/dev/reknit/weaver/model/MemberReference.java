package dev.reknit.weaver.model;

/**
 * A reference to a field or method, or its declaration.
 *
 * @param owner the internal name of the class: one that declares the member, or inherits it
 */
public record MemberReference(String owner, String name, String descriptor) {}
