package org.library;

import java.util.*;

/** A node of a library's tree. */
public class Node {
    private final List<Node> children = new ArrayList<>();
    private String text = "old";

    public Node addChild() {
        children.add(new Node());
        return children.get(children.size() - 1);
    }

    public void setText(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text + children;
    }
}
