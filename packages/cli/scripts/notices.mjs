// The notices that no installed package provides. licenses.mjs reads all others from the packages.

const apacheLicense = "Licensed under the Apache License, Version 2.0, whose text is in Flotilla's LICENSE file.";

const mitTerms = `Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.`;

/** Texts for packages that only link to their license. The key has the version, so that an update is checked again. */
export const suppliedLicenses = new Map([
  ['abstract-logging@2.0.1', `Copyright (c) James Sumners <james.sumners@gmail.com>\n\n${mitTerms}`],
]);

/** Works that reach the bundle as data, or through Flotilla's own sources. */
export const embeddedWorks = [
  `Kubernetes, kube-openapi and structured-merge-diff

Copyright The Kubernetes Authors.
Copyright 2015 go-swagger maintainers
${apacheLicense}

The API's types, schemas and descriptions are generated from the models of @kubernetes/client-node.
Protocol definitions, and many error and event messages, are Kubernetes' too. Earlier releases contain
code that is adapted from these projects.`,

  `govalidator

The patterns of some string formats in custom resource schemas are adapted from govalidator.

Copyright (c) 2014 Alex Saskevich

${mitTerms}`,

  `etcd and etcd-io/raft

Copyright 2015 The etcd Authors
${apacheLicense}

The store's protocol definitions and error messages are etcd's. Earlier releases contain code that is
adapted from these projects.`,

  `cel-go

Copyright 2018, 2022 Google LLC
${apacheLicense}

CEL's rules for compatible types, its overload resolution, its cost formulas and its error messages are
cel-go's. Earlier releases contain code that is adapted from it.`,

  `robfig/cron

The error messages for cron schedules are robfig/cron's. Earlier releases contain a parser that is
adapted from it.

Copyright (C) 2012 Rob Figueiredo
All Rights Reserved.

${mitTerms}`,

  `gRPC health checking protocol

Copyright The gRPC Authors
${apacheLicense}`,

  `Public Suffix List

The tldts package contains a compiled copy of the list, whose source is at
https://publicsuffix.org/list/public_suffix_list.dat.

This Source Code Form is subject to the terms of the Mozilla Public License, v. 2.0. If a copy of the MPL
was not distributed with this file, You can obtain one at https://mozilla.org/MPL/2.0/.`,
];
