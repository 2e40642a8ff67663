Stele includes the following libraries, unmodified, in lib/. Each remains under its own license. License and notice
files that a library ships are inside its jar. Sources are published on Maven Central under the same coordinates.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
<#if library.url??>
    Home page: ${library.url}
</#if>
<#list library.licenses as license>
    License: ${license.name!""} ${license.url!""}
</#list>
</#list>
