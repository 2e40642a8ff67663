<#-- What each library's license asks a binary copy to carry, where its jar lacks it. By group ID. -->
<#assign notices = {
    "ch.qos.logback": ["Copyright (C) QOS.ch. All rights reserved. Distributed here under licenses/EPL-2.0.txt."],
    "com.google.crypto.tink": ["Contains Protocol Buffers, Copyright 2008 Google Inc. All rights reserved. (BSD 3-Clause)"],
    "com.google.protobuf": ["Copyright 2008 Google Inc. All rights reserved. (BSD 3-Clause)"],
    "io.grpc": ["Copyright 2014 The gRPC Authors"],
    "io.netty": [
        "Copyright 2014 The Netty Project",
        "Netty contains modified parts of these works:",
        "  Apache Harmony and Apache Commons Lang, Copyright The Apache Software Foundation (Apache 2.0)",
        "  JCTools, by Nitsan Wakart (Apache 2.0)",
        "  HPACK, Copyright 2014 Twitter, Inc. (Apache 2.0)",
        "  HPACK, Copyright Cory Benfield; nghttp2, Copyright Tatsuhiro Tsujikawa (MIT)",
        "  SLF4J, Copyright (c) 2004-2011 QOS.ch (MIT)",
        "  a UTF-8 decoder, Copyright (c) 2008-2009 Bjoern Hoehrmann (MIT)",
        "  jbzip2, Copyright (c) 2010-2011 Matthew J. Francis and Contributors of the jbzip2 Project (MIT)",
        "  libdivsufsort, Copyright Yuta Mori; jfastlz, Copyright William Kinney (MIT)",
        "  Webbit, Copyright (c) 2011 Joe Walnes and contributors (BSD 3-Clause)",
        "  Protocol Buffers, Copyright 2008 Google Inc. (BSD 3-Clause)",
        "  JSR-166, by its expert group, Doug Lea and Jason T. Greene; Base64, by Robert Harder (public domain)"
    ],
    "io.opentelemetry": ["Copyright The OpenTelemetry Authors",
        "Contains modified parts of Protocol Buffers, Copyright 2008 Google Inc. (BSD 3-Clause)"],
    "io.perfmark": ["Copyright 2019 Google LLC"],
    "net.java.dev.jna": [
        "Distributed here under Apache 2.0.",
        "Its native libraries contain libffi, Copyright (c) Anthony Green, Red Hat, Inc and others (MIT)"
    ],
    "net.openhft": ["Chronicle Map, Copyright 2012-2018 Chronicle Map Contributors"],
    "org.codehaus.mojo": ["Copyright (c) 2008, 2009 Kohsuke Kawaguchi, codehaus.org, Stephen Connolly (MIT)"],
    "org.jline": ["Copyright (c) 2002-2023, the original author or authors. All rights reserved. (BSD 3-Clause)"],
    "org.reactivestreams": ["MIT-0 asks for no notice."]
}/>
<#-- Groups under another license than Apache 2.0 whose jars have its text. -->
<#assign complete = ["org.bouncycastle", "org.hdrhistogram", "org.slf4j", "org.webjars.npm"]/>
Stele includes the following libraries, unmodified, in lib/. Each remains under its own license. Sources are published
on Maven Central under the same coordinates. The client's jar contains a copy of Netty in a renamed package.
The jar of stele-client-etcd contains such copies of gRPC, Guava, Netty, PerfMark and Protocol Buffers.

License and notice files that a library ships are inside its jar. For the other libraries, this file has the notices,
and at its end the BSD 3-Clause and MIT licenses. Apache 2.0 is in LICENSE, and other licenses are in licenses/.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
<#if !notices[library.groupId]?? && !complete?seq_contains(library.groupId)
        && !entry.getValue()?join(" ")?contains("Apache")>
<#stop "Add the copyright notice and license of ${library.groupId}:${library.artifactId} to deploy/src/notices.ftl">
</#if>

${library.groupId}:${library.artifactId}:${library.version}
<#if library.url??>
    Home page: ${library.url}
</#if>
<#list library.licenses as license>
    License: ${license.name!""} ${license.url!""}
</#list>
</#list>

==== Notices
<#list notices as group, lines>
<#if dependencyMap?filter(entry -> entry.getKey().groupId == group)?has_content>

${group}
<#list lines as line>
    ${line}
</#list>
</#if>
</#list>

==== The BSD 3-Clause license, for each copyright notice above that names it

Redistribution and use in source and binary forms, with or without modification, are permitted provided that the
following conditions are met:

1. Redistributions of source code must retain the above copyright notice, this list of conditions and the following
   disclaimer.
2. Redistributions in binary form must reproduce the above copyright notice, this list of conditions and the following
   disclaimer in the documentation and/or other materials provided with the distribution.
3. Neither the name of the copyright holder nor the names of its contributors may be used to endorse or promote products
   derived from this software without specific prior written permission.

THIS SOFTWARE IS PROVIDED BY THE COPYRIGHT HOLDERS AND CONTRIBUTORS "AS IS" AND ANY EXPRESS OR IMPLIED WARRANTIES,
INCLUDING, BUT NOT LIMITED TO, THE IMPLIED WARRANTIES OF MERCHANTABILITY AND FITNESS FOR A PARTICULAR PURPOSE ARE
DISCLAIMED. IN NO EVENT SHALL THE COPYRIGHT HOLDER OR CONTRIBUTORS BE LIABLE FOR ANY DIRECT, INDIRECT, INCIDENTAL,
SPECIAL, EXEMPLARY, OR CONSEQUENTIAL DAMAGES (INCLUDING, BUT NOT LIMITED TO, PROCUREMENT OF SUBSTITUTE GOODS OR
SERVICES; LOSS OF USE, DATA, OR PROFITS; OR BUSINESS INTERRUPTION) HOWEVER CAUSED AND ON ANY THEORY OF LIABILITY,
WHETHER IN CONTRACT, STRICT LIABILITY, OR TORT (INCLUDING NEGLIGENCE OR OTHERWISE) ARISING IN ANY WAY OUT OF THE USE OF
THIS SOFTWARE, EVEN IF ADVISED OF THE POSSIBILITY OF SUCH DAMAGE.

==== The MIT license, for each copyright notice above that names it

Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated
documentation files (the "Software"), to deal in the Software without restriction, including without limitation the
rights to use, copy, modify, merge, publish, distribute, sublicense, and/or sell copies of the Software, and to permit
persons to whom the Software is furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all copies or substantial portions of the
Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE
WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR
COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR
OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.
